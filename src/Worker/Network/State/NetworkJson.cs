using System.Text.Json.Serialization;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.State;

/// <summary>Reads and writes the files of <see cref="NetworkStore"/>.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(IPAddressConverter), typeof(IPNetworkConverter), typeof(PhysicalAddressConverter)])]
[JsonSerializable(typeof(NetworksFile))]
[JsonSerializable(typeof(SandboxFile))]
[JsonSerializable(typeof(PluginHold))]
[JsonSerializable(typeof(ServiceTable))]
[JsonSerializable(typeof(ServiceTableEdit))]
[JsonSerializable(typeof(TunnelTable))]
internal sealed partial class NetworkJson : JsonSerializerContext;
