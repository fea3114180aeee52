using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Network;

/// <summary>The messages between daemon and shim about names and ports.</summary>
[JsonTypes(
    typeof(DnsListen), typeof(DnsListening), typeof(DnsForget), typeof(DnsTable), typeof(DnsChanges), typeof(DnsSync), typeof(PortHold),
    typeof(PortHeld), typeof(PortRelease), typeof(PortSync), typeof(RelayedPorts),
    Options = JsonOptions.CamelCase | JsonOptions.OmitNull | JsonOptions.EnumNames)]
public static partial class NetworkWireJson;
