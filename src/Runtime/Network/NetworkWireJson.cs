using System.Text.Json.Serialization;

namespace Orchestrator.Runtime.Network;

/// <summary>The messages between daemon and shim about names and ports.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(IPAddressConverter)])]
[JsonSerializable(typeof(DnsListen))]
[JsonSerializable(typeof(DnsListening))]
[JsonSerializable(typeof(DnsForget))]
[JsonSerializable(typeof(DnsTable))]
[JsonSerializable(typeof(DnsChanges))]
[JsonSerializable(typeof(DnsSync))]
[JsonSerializable(typeof(PortHold))]
[JsonSerializable(typeof(PortHeld))]
[JsonSerializable(typeof(PortRelease))]
[JsonSerializable(typeof(PortSync))]
[JsonSerializable(typeof(RelayedPorts))]
public sealed partial class NetworkWireJson : JsonSerializerContext;
