prediction: yes
