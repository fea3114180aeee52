using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.State;

/// <summary>Reads and writes the files of <see cref="NetworkStore"/>.</summary>
[JsonTypes(
    typeof(NetworksFile), typeof(HostNetwork), typeof(SandboxFile), typeof(PluginHold), typeof(ServiceTable),
    typeof(ServiceTableEdit), typeof(TunnelTable),
    Options = JsonOptions.CamelCase | JsonOptions.OmitNull | JsonOptions.EnumNames)]
internal static partial class NetworkJson;
