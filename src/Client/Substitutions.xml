<!-- Removes code of .NET that the native client never runs, but that the compiler cannot tell: these calls would fail with "Linked away". -->
<linker>
  <!-- The dashboard speaks only HTTP/1.1. -->
  <assembly fullname="Microsoft.AspNetCore.Server.Kestrel.Core">
    <type fullname="Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Connection">
      <method signature="System.Void .ctor(Microsoft.AspNetCore.Server.Kestrel.Core.Internal.HttpConnectionContext)" body="remove" />
    </type>
    <type fullname="Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http3.Http3Connection">
      <method signature="System.Void .ctor(Microsoft.AspNetCore.Server.Kestrel.Core.Internal.HttpMultiplexedConnectionContext)" body="remove" />
    </type>
  </assembly>
  <!-- So do the calls to daemons and the downloads of releases. -->
  <assembly fullname="System.Net.Http">
    <type fullname="System.Net.Http.HttpConnectionPool">
      <method signature="System.Void CheckForHttp2ConnectionInjection()" body="remove" />
    </type>
  </assembly>
</linker>
