<!-- Removes code of Akka for programs that configure it in other ways. It would bring Newtonsoft.Json, System.Configuration and XML into the release binary. -->
<linker>
  <assembly fullname="Akka">
    <type fullname="Akka.Configuration.ConfigurationFactory">
      <method signature="Akka.Configuration.Config Load()" body="remove" />
      <method signature="Akka.Configuration.Config FromObject(System.Object)" body="remove" />
    </type>
    <!-- Akka only looks for the name of this type: NoSerializer is used instead. -->
    <type fullname="Akka.Serialization.NewtonSoftJsonSerializer">
      <method signature="System.Void .ctor(Akka.Actor.ExtendedActorSystem)" body="remove" />
      <method signature="System.Void .ctor(Akka.Actor.ExtendedActorSystem,Akka.Configuration.Config)" body="remove" />
      <method signature="System.Void .ctor(Akka.Actor.ExtendedActorSystem,Akka.Serialization.NewtonSoftJsonSerializerSettings)" body="remove" />
      <method signature="System.Byte[] ToBinary(System.Object)" body="remove" />
      <method signature="System.Object FromBinary(System.Byte[],System.Type)" body="remove" />
    </type>
  </assembly>
</linker>
