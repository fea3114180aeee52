<!-- Removes the reflection data of csi.proto, which names every message of the specification. Without it the release binary has only the
     messages that orch sends and reads. Reading and writing do not use it; a message's ToString does, and would print its secrets. -->
<linker>
  <assembly fullname="Orchestrator.Worker">
    <type fullname="Csi.V1.CsiReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
  </assembly>
</linker>
