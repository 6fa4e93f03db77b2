licence: values-0815-quince
