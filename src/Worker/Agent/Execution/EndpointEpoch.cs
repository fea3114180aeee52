using System.Globalization;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// The epoch: an offset that is added to the versions of endpoint tables. This host never applies an older version, but another cluster's
/// versions begin at one again. So when the node leaves a cluster, this number moves above every version applied so far.
/// </summary>
internal sealed class EndpointEpoch(string directory)
{
    private string FilePath => Path.Combine(directory, "endpoints-epoch");

    internal ulong Value => TryRead() ?? 0;

    /// <summary>Null when the file cannot be read.</summary>
    internal ulong? TryRead() => !File.Exists(FilePath) ? 0
        : ulong.TryParse(File.ReadAllText(FilePath), NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value
        : null;

    internal void MoveTo(ulong version)
    {
        Directory.CreateDirectory(directory);
        // Synced: if it were lost, this host would refuse every table of its next cluster.
        AtomicFile.Replace(FilePath, System.Text.Encoding.ASCII.GetBytes(version.ToString(CultureInfo.InvariantCulture)));
    }
}
