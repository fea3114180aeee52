using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories.Model;

/// <summary>The way in which a deploy gets its project.</summary>
internal enum Entrance
{
    Folder,

    /// <summary>As a watch deploys what it has fetched.</summary>
    Commit,

    /// <summary>The Compose file alone, in the dashboard.</summary>
    Pasted,
}

/// <summary>A project's folder and Compose file at one time.</summary>
internal sealed record Project
{
    /// <summary>The project of a stack that is not deployed.</summary>
    internal static Project None { get; } = new() { Services = [] };

    /// <summary>Any of <c>web</c>, <c>worker</c>, <c>db</c> and the migration <c>migrate</c>.</summary>
    internal ImmutableSortedSet<string> Services { get; init; } = ["web"];

    /// <summary>By their targets.</summary>
    internal ImmutableSortedDictionary<string, ProjectMount> Mounts { get; init; } = ImmutableSortedDictionary<string, ProjectMount>.Empty;

    /// <summary>Each file is one line, which says who wrote it in which step.</summary>
    internal ImmutableSortedDictionary<string, string> Files { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The variable <c>RELEASE</c> of all services.</summary>
    internal int Release { get; init; }

    /// <summary>The service whose program exits with 1.</summary>
    internal string? Broken { get; init; }

    /// <summary>The acts of <c>migrate</c> in the site's folder.</summary>
    internal IReadOnlyList<FileAct> Migration { get; init; } = [];

    /// <summary>The step that last added to <see cref="Migration"/>. With it, a deploy of the same acts is still a change.</summary>
    internal int MigrationStep { get; init; }

    /// <summary><c>migrate</c> has no key of orch. It is a migration because <c>web</c> waits for its completion.</summary>
    internal bool HasSetupService { get; init; }

    /// <summary>Each number is another folder.</summary>
    internal int CheckoutNumber { get; init; }

    /// <summary>The Compose file lies in <c>deploy/</c>.</summary>
    internal bool IsFileMoved { get; init; }

    /// <summary>The worker was left out of a deploy that gave <c>web</c> another source, so it sees none of its writes.</summary>
    internal bool HasOwnCode { get; init; }

    internal Entrance Entrance { get; init; }

    internal bool HasGit { get; init; }

    internal bool IgnoresData { get; init; }

    internal bool IsProtected { get; init; }

    internal bool RollsBack { get; init; }

    internal bool IsForSwarm { get; init; }

    internal bool HasCopies { get; init; }

    internal bool HasBackups { get; init; }

    /// <summary>All services get a stored variable, and the stack's settings are in <c>compose.orch.yml</c>.</summary>
    internal bool HasInputs { get; init; }

    /// <summary>The checkout lacks its <c>compose.orch.yml</c>.</summary>
    internal bool LacksSettings { get; init; }

    internal bool PinsImages { get; init; }

    internal bool HasSite => Mounts.ContainsKey(Targets.Site);

    internal bool HasDatabaseImage => Mounts.Values.Any(mount => mount.Kind == SourceKind.ImageVolume);

    /// <summary>The files that lie in a mounted part of the checkout.</summary>
    internal IEnumerable<KeyValuePair<string, string>> MountedFiles => Files.Where(file =>
        Mounts.Values.Where(mount => mount.Kind == SourceKind.Checkout).Any(mount => mount.Contains(file.Key)));

    internal bool Runs(string service) => Services.Contains(service) && Broken != service;

    internal IEnumerable<ProjectMount> MountsOf(string service) => Mounts.Values.Where(mount => service switch
    {
        "worker" => mount.Target == Targets.Code,
        "migrate" => mount.Target is Targets.Code or Targets.Site,
        _ => Targets.Writer(mount.Target) == service,
    });

    internal bool CanWrite(string path) => Mounts.Values.Any(mount => mount.Contains(path) && !mount.IsReadOnly);

    /// <summary>The source as the Compose file spells it.</summary>
    internal string SourceText(ProjectMount mount) => mount.Kind switch
    {
        SourceKind.Checkout when IsFileMoved => $"../{mount.Source}",
        SourceKind.Checkout => $"./{mount.Source}",
        _ => mount.Source,
    };

    internal static bool IsData(string path) => Targets.IsForData(Targets.FromPath(path)) && Path.GetFileName(path) != ".gitkeep";

    internal bool IsIgnored(string path) => HasGit && (IsData(path) ? IgnoresData : IsBuilt(path));

    internal bool IsTracked(string path) => HasGit && !IsData(path) && !IsBuilt(path);

    internal bool IsSynced(string path) => Path.GetDirectoryName(path) == "src/vendor" && Mounts.Values.Any(mount => mount.SyncsVendor);

    internal Project WithService(string service) => this with { Services = Services.Add(service) };

    internal Project WithMount(ProjectMount mount) =>
        WithService(Targets.Writer(mount.Target)) with { Mounts = Mounts.SetItem(mount.Target, mount) };

    internal Project ChangeMount(string target, Func<ProjectMount, ProjectMount> change) =>
        Mounts.TryGetValue(target, out var mount) ? WithMount(change(mount)) : this;

    internal Project WithFiles(string content, params string[] paths) =>
        this with { Files = Files.SetItems(paths.Select(path => KeyValuePair.Create(path, content))) };

    /// <summary>A file that is mounted by itself stays, because Compose would make a folder in its place.</summary>
    internal Project WithoutFiles(Func<string, bool> isDeleted) =>
        this with { Files = Files.RemoveRange(Files.Keys.Where(isDeleted).Except(Mounts.Values.Select(mount => mount.Path))) };

    private static bool IsBuilt(string path) => Path.GetDirectoryName(path) is Targets.Assets or "src/vendor";
}
