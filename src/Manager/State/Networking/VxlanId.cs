using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Networking;

/// <summary>A network's tunnel id. It is stored in the network's options, where Docker shows it.</summary>
internal static class VxlanId
{
    internal const string Option = "com.docker.network.driver.overlay.vxlanid_list";

    /// <summary>Swarm's first id. 4096 is used by the tunnel for published ports.</summary>
    internal const int First = 4097;

    /// <summary>24 bits, RFC 7348.</summary>
    internal const int Last = (1 << 24) - 1;

    /// <summary>Null if the network has none yet.</summary>
    internal static int? From(Network network) =>
        network.Options.TryGetValue(Option, out var text) && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? id
            : null;

    internal static Network Give(Network network, int id)
    {
        var options = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in network.Options)
            options[name] = value;
        options[Option] = id.ToString(CultureInfo.InvariantCulture);
        return network with { Options = options };
    }
}
