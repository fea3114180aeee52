<!-- Removes the other way to declare a gRPC service, which would bring a read-only list for every type into the release binary. -->
<linker>
  <assembly fullname="Grpc.Core.Api">
    <type fullname="Grpc.Core.ServerServiceDefinition/Builder">
      <method signature="Grpc.Core.ServerServiceDefinition Build()" body="remove" />
    </type>
  </assembly>
</linker>
