using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A tag that has moved under services with data, although the user has not asked for a new image.</summary>
/// <param name="WithData">The names of those services.</param>
/// <param name="Users">They and the others that would follow the tag. All of them stay or move, so that they run one version.</param>
internal sealed record MovedTag(string Image, IReadOnlyList<string> WithData, IReadOnlyList<WantedImage> Users);

/// <summary>Decides where a deploy must not bring in another image without the user.</summary>
internal static class StackTagPlan
{
    internal static List<MovedTag> List(IEnumerable<WantedImage> wanted, IReadOnlyDictionary<string, ImageChoice> choices) =>
    [
        .. wanted.Where(one => !one.IsDemanded && choices[one.Service].HasMoved).GroupBy(one => one.Name, StringComparer.Ordinal)
            .Select(users => new MovedTag(users.Key, [.. users.Where(HasData).Select(user => user.Service)], [.. users]))
            .Where(tag => tag.WithData.Count > 0),
    ];

    /// <summary>A pipeline pushes its application's tag in order to release it. A database's tag moves without anybody's wish.</summary>
    internal static bool IsOfApplication(MovedTag tag) =>
        DataServices.IsOneApplication([.. tag.Users.Select(user => user.Deployed).OfType<ServiceSpec>()], ListWritten);

    /// <summary>Gives a service that is new to a tag the digest with which its stack runs that tag.</summary>
    /// <remarks>Among several digests, that of the service's own data goes first, and then that of any data.</remarks>
    internal static WantedImage WithPeer(WantedImage wanted, IEnumerable<ServiceSpec> deployed)
    {
        if (wanted.Running is not null || ImageResolver.IsPinned(wanted.Name))
            return wanted;
        var peers = deployed.Where(spec => (wanted with { Peer = spec }).RunningDigest is not null)
            .OrderBy(spec => spec.Name, StringComparer.Ordinal).ToList();
        var ofOwnData = peers.Find(spec => ListWritten(spec).Intersect(wanted.Written, StringComparer.Ordinal).Any(name => name != ""));
        return wanted with { Peer = ofOwnData ?? peers.Find(spec => ListWritten(spec).Count > 0) ?? peers.FirstOrDefault() };
    }

    /// <summary>The sources of a new service that only removed services have written. No record says with which image.</summary>
    internal static List<string> ListKeptData(WantedImage wanted, StackMounts stack) =>
    [
        .. from record in stack.Records
           let writers = record.Users.Where(user => user.MayHaveWritten).Select(user => user.Service).ToList()
           let mayHaveData = record.IsWritten != false && writers.Count > 0
           let hasWriter = stack.Services.Any(service => writers.Contains(service.Name))
           where mayHaveData && !hasWriter
           where record.Kind == MountKind.Anonymous ? writers.Contains(wanted.Service) : wanted.Written.Any(name => Has(record, name))
           select record.Source,
    ];

    internal static bool IsData(Mount mount) =>
        mount is { Type: "volume" or "bind" or ClusterMounts.Type, ReadOnly: false }
        && !mount.Target.EndsWith(".sock", StringComparison.Ordinal);

    /// <summary>Whether a service with <c>image</c> and <c>build</c> is built, if the manager lacks the image.</summary>
    /// <remarks>Docker Hub refuses a name that it does not have, and a cluster without a registry gets no response.</remarks>
    internal static bool IsBuilt(WantedImage wanted, ImageLookup lookup)
    {
        if (lookup.IsFound)
            return false;
        var wasBuilt = wanted.Baseline is { } deployed && WasBuilt(deployed);
        if (wasBuilt || lookup.Outcome == ImageLookupOutcome.NotFound)
            return true;
        var repository = RegistryCalls.Name(wanted.Name).Repository;
        var usesRegistry = wanted.Baseline?.TaskTemplate.WithPinnedImage().ContainerSpec?.Image is { } image
            && RegistryCalls.Name(image) is { Digest: not null } present && present.Repository == repository;
        var mayBeUnknownName = lookup.IsSilent || lookup.Outcome == ImageLookupOutcome.Refused;
        return mayBeUnknownName && !usesRegistry;
    }

    /// <summary>Whether the service runs an image of this name that no deploy has built. A build never replaces that one.</summary>
    internal static bool RunsForeignImage(WantedImage wanted) => wanted.RunningDigest is not null && !WasBuilt(wanted.Baseline!);

    /// <summary>Whether the file says that a running service keeps its digest.</summary>
    internal static bool Holds(PullPolicy policy, bool pinsImages) =>
        policy == PullPolicy.Missing || (pinsImages && policy == PullPolicy.Unspecified);

    /// <summary>The label outlasts an update of the service to another image.</summary>
    internal static bool WasBuilt(ServiceSpec deployed) =>
        deployed.Labels.GetValueOrDefault(StackSpec.BuildLabel)?.Split('@') is [_, var digest]
        && deployed.TaskTemplate.ContainerSpec?.Image.EndsWith($"@{digest}", StringComparison.Ordinal) == true;

    private static bool HasData(WantedImage wanted) => wanted.Written.Count > 0 || ListWritten(wanted.Deployed).Count > 0;

    private static bool Has(MountRecord record, string source) =>
        record.Source == source || (record.Kind == MountKind.Folder && ProjectPath.Overlap(record.Source, source));

    private static List<string> ListWritten(ServiceSpec? spec) =>
    [
        .. (spec?.TaskTemplate.ContainerSpec?.Mounts ?? []).InContainer().Where(IsData)
            .Select(mount => PathMounts.Label(mount, PathMounts.PathLabel)?.TrimEnd('/') ?? mount.Source ?? ""),
    ];
}
