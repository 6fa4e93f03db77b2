apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ordeal-nightly}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5Gi}}
---
# A Job is complete if its verdict is valid. Otherwise it fails, with the exit code of `ordeal run`.
apiVersion: batch/v1
kind: CronJob
metadata: {name: ordeal-nightly}
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600 # A missed night must not become a campaign in the working day.
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 14400 # Otherwise a pod that cannot start would block every later night, and never fail.
      template:
        spec:
          serviceAccountName: ordeal-nightly
          restartPolicy: Never
          terminationGracePeriodSeconds: 90 # to heal
          securityContext: {runAsUser: 0}
          initContainers:
            - name: programs
              image: ordeal:local
              command: [ordeal, image, --copy-to, /ordeal]
              volumeMounts: [{name: programs, mountPath: /ordeal}]
          containers:
            - name: controller
              image: ordeal:local # or any image that can run your client program
              command: [/ordeal/ld.so, --library-path, /ordeal, /ordeal/ordeal, run]
              args: [-l, app=web, "--image=ordeal:local", --system=/system, --plan=/system/plan.yaml, --store=/store]
              resources: {requests: {cpu: 100m, memory: 64Mi}}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: programs, mountPath: /ordeal}
                - {name: system, mountPath: /system}
                - {name: store, mountPath: /store}
          volumes:
            - {name: programs, emptyDir: {}}
            - {name: system, configMap: {name: ordeal-nightly}}
            - {name: store, persistentVolumeClaim: {claimName: ordeal-nightly}}
