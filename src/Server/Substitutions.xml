<!-- Removes code of libraries that a release does not need. A call of a removed method would fail with "Linked away". -->
<linker>
  <!-- Polly checks its options by their attributes, with converters for every culture. The tests run these checks. -->
  <assembly fullname="Polly.Core">
    <type fullname="Polly.Utils.ValidationHelper">
      <method signature="System.Void ValidateObject(Polly.ResilienceValidationContext)" body="stub" />
    </type>
  </assembly>
  <!-- Protocol Buffers' reflection, which names every message of a .proto file. Reading and writing do not use it. A message's ToString
       does, and would print the secrets of CSI's requests. -->
  <assembly fullname="Orchestrator.Worker.Volumes">
    <type fullname="Csi.V1.CsiReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
  </assembly>
  <assembly fullname="Orchestrator.Worker.Images">
    <type fullname="Orchestrator.Worker.Images.BuildKit.Messages.ControlReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
    <type fullname="Orchestrator.Worker.Images.BuildKit.Messages.GatewayReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
    <type fullname="Orchestrator.Worker.Images.BuildKit.Messages.SessionReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
  </assembly>
  <assembly fullname="Orchestrator.Daemon">
    <type fullname="Orchestrator.Daemon.Metrics.Otlp.Messages.MetricsReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
  </assembly>
  <assembly fullname="Akka.Remote">
    <type fullname="Akka.Remote.Serialization.Proto.Msg.ContainerFormatsReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
    <type fullname="Akka.Remote.Serialization.Proto.Msg.SystemMessageFormatsReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
    <type fullname="Akka.Remote.Serialization.Proto.Msg.WireFormatsReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
  </assembly>
  <assembly fullname="Akka.Cluster">
    <type fullname="Akka.Cluster.Serialization.Proto.Msg.ClusterMessagesReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
    <type fullname="Akka.Cluster.Serialization.Proto.Msg.ReliableDeliveryReflection">
      <method signature="System.Void .cctor()" body="stub" />
      <method signature="Google.Protobuf.Reflection.FileDescriptor get_Descriptor()" body="remove" />
    </type>
  </assembly>
  <assembly fullname="Google.Protobuf">
    <type fullname="Google.Protobuf.JsonFormatter">
      <method signature="System.String ToDiagnosticString(Google.Protobuf.IMessage)" body="remove" />
    </type>
  </assembly>
</linker>
