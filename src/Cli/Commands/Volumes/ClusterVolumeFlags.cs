using System.CommandLine;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>The flags of <c>volume create</c> that make a cluster volume. Any one of them does, as with docker.</summary>
internal sealed class ClusterVolumeFlags
{
    private readonly Option<string?> availability = Availability();
    private readonly Option<string?> group = Flags.Text("--group", "Cluster Volume group, for mounts of group:NAME");
    private readonly Option<string?> limit = Flags.Text("--limit-bytes", "Maximum size of the Cluster Volume", "bytes");
    private readonly Option<string?> required = Flags.Text("--required-bytes", "Minimum size of the Cluster Volume", "bytes");
    private readonly Option<string?> scope = Flags.Text("--scope", "Cluster Volume access scope (single, multi) (default single)");
    private readonly Option<string[]> secrets = Flags.List("--secret", "Secret for the Cluster Volume's plugin, as KEY=SECRET", "map");

    private readonly Option<string?> sharing =
        Flags.Text("--sharing", "Cluster Volume access sharing (none, readonly, onewriter, all) (default none)");

    private readonly Option<string[]> preferred =
        Flags.List("--topology-preferred", "A topology that the Cluster Volume would be preferred in, as KEY=VALUE,…", "list");

    private readonly Option<string[]> requisite =
        Flags.List("--topology-required", "A topology that the Cluster Volume must be accessible from, as KEY=VALUE,…", "list");

    private readonly Option<string?> type = Flags.Text("--type", "Cluster Volume access type (mount, block) (default block)");

    internal Option[] All => [availability, group, limit, required, scope, secrets, sharing, preferred, requisite, type];

    internal static Option<string?> Availability() => Flags.Text("--availability", "Cluster Volume availability (active, pause, drain)");

    internal static VolumeAvailability? ReadAvailability(Invocation call, Option<string?> flag) =>
        ClusterVolumeWords.Availability(FlagValues.OneOf(call, flag, ClusterVolumeWords.Availabilities));

    /// <summary>Null if none of the flags is given.</summary>
    internal ClusterVolumeSpec? Read(Invocation call)
    {
        if (!All.Any(call.Has))
            return null;

        // As with docker. Plugins find a volume again by its name, and would format a raw device that is asked for as a file system.
        var isBlock = FlagValues.OneOf(call, type, "mount", "block") != "mount";
        return new()
        {
            Group = call.Get(group) ?? "",
            AccessMode = new()
            {
                Scope = ClusterVolumeWords.Scope(FlagValues.OneOf(call, scope, ClusterVolumeWords.Scopes)),
                Sharing = ClusterVolumeWords.Sharing(FlagValues.OneOf(call, sharing, ClusterVolumeWords.Sharings)),
                MountVolume = isBlock ? null : new(),
                BlockVolume = isBlock ? new() : null,
            },
            AccessibilityRequirements = new() { Requisite = Topologies(call, requisite), Preferred = Topologies(call, preferred) },
            CapacityRange = new()
            {
                RequiredBytes = FlagValues.Parse(call, required, ByteSizes.Parse) ?? 0,
                LimitBytes = FlagValues.Parse(call, limit, ByteSizes.Parse) ?? 0,
            },
            Secrets = [.. Pairs(call.Get(secrets)).Select(pair => new ClusterVolumeSecret { Key = pair.Key, Secret = pair.Value })],
            Availability = ReadAvailability(call, availability),
        };
    }

    private static List<VolumeTopology> Topologies(Invocation call, Option<string[]> flag) =>
    [
        .. (call.Get(flag) ?? []).Select(text =>
            new VolumeTopology { Segments = Pairs([.. FlagFields.Split(flag.Name, text).Select(segment => segment.Text)]) }),
    ];

    private static IReadOnlyDictionary<string, string> Pairs(string[]? given) =>
        FlagValues.Pairs(new Dictionary<string, string>(StringComparer.Ordinal), given);
}
