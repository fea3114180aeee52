using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;
using static Orchestrator.Tests.Histories.Topics;

namespace Orchestrator.Tests.Histories;

/// <summary>All steps, by the part of a history in which they are drawn. At first there is only <c>web</c>, without mounts.</summary>
internal static class Steps
{
    /// <summary>Each topic's mounts and settings.</summary>
    internal static ImmutableArray<Step> Foundations { get; } =
    [
        Edit("mount-code", Code, (p, at) =>
            p.WithMount(Local(Targets.Code, "src")).WithFiles(at.Content, "src/index", "src/vendor/library")),
        Edit("mount-settings", Settings, (p, at) => p.WithMount(Local(Targets.Settings, "site.conf")).WithFiles(at.Content, "site.conf")),
        Edit("mount-assets", Settings, (p, at) => BuildAssets(p.WithMount(Local(Targets.Assets, "dist") with { IsReadOnly = true }), at)),
        Edit("mount-uploads", Uploads, (p, _) => p.WithMount(Local(Targets.Uploads, "data"))),
        Edit("backups", Backups, (p, _) => p with { HasBackups = true }),
        Operate("inputs", Inputs, run => run.StoreSecretAsync()) with { Edit = (p, _) => p with { HasInputs = true } },
    ];

    /// <summary>The sources of the database.</summary>
    internal static ImmutableArray<Step> Databases { get; } =
    [
        Edit("db-in-folder", Database, (p, _) => p.WithMount(Local(Targets.Database, "db")), weight: 2),
        Edit("db-in-file", Database, (p, at) => p.WithMount(Local("db/rows", "app.db")).WithFiles(at.Content, "db/rows")),
        Edit("db-in-volume", Database, (p, _) => p.WithMount(new(Targets.Database, SourceKind.NamedVolume, "data")), weight: 2),
        Edit("db-in-anonymous", Database, (p, _) => p.WithMount(new(Targets.Database, SourceKind.AnonymousVolume))),
        Edit("db-in-path", Database, (p, _) => p.WithMount(new(Targets.Database, SourceKind.NodePath, "/run/srv/db")), weight: 2),
        Edit("db-in-image", Database | Registry, (p, _) => p.WithMount(new(Targets.Database, SourceKind.ImageVolume)), weight: 20),
    ];

    /// <summary>Choices before the first deploy.</summary>
    internal static ImmutableArray<Step> Options { get; } =
    [
        Edit("git", None, (p, _) => p with { HasGit = true }),
        Edit("protect", None, (p, _) => p with { IsProtected = true }),
        Edit("auto-rollback", Failures, (p, _) => p with { RollsBack = true }),
        Edit("copies", Nodes, (p, _) => p with { HasCopies = true }),
        Edit("pin-images", Database | Registry | Inputs, (p, _) => p with { PinsImages = true }),
        Edit("add-worker", Code, (p, _) => p.WithService("worker")),
        Edit("old-uploads", Uploads, (p, at) => p.WithFiles(at.Content, "uploads/.gitkeep", "uploads/logo", "uploads/photo")),
        Edit("old-rows", Database, (p, at) => p.WithFiles(at.Content, "db/rows")),
    ];

    /// <summary>Changes outside of the cluster.</summary>
    internal static ImmutableArray<Step> Changes { get; } =
    [
        Edit("edit-variable", None, (p, at) => p with { Release = at.Number }, weight: 2),
        Edit("edit-code", Code, (p, at) => p.WithFiles(at.Content, "src/index"), weight: 4),
        Edit("rename-page", Code, RenamePage, weight: 2),
        Edit("edit-library", Code, (p, at) => p.WithFiles(at.Content, "src/vendor/library")),
        Edit("sync-vendor", Code, (p, _) => p.ChangeMount(Targets.Code, code => code with { SyncsVendor = true })),
        Edit("edit-settings", Settings, (p, at) => p.WithFiles(at.Content, "site.conf"), weight: 2),
        Edit("build-assets", Settings, BuildAssets),
        Edit("toggle-code-ro", Code, (p, _) => p.ChangeMount(Targets.Code, ToggleReadOnly)),
        Edit("toggle-settings-ro", Settings, (p, _) => p.ChangeMount(Targets.Settings, ToggleReadOnly)),
        Edit("local-run", None, (p, at) => p.WithFiles(at.Content, "db/rows", $"uploads/test{at.Number}"), weight: 2),
        Edit("download-uploads", Uploads, DownloadUploads, weight: 2),
        Edit("tidy-uploads", Uploads, (p, _) => p.WithoutFiles(path => path == "uploads/photo")),
        Edit("ignore-data", None, (p, _) => p with { IgnoresData = true }),
        Edit("new-checkout", None, (p, at) => p.WithoutFiles(Project.IsData) with { CheckoutNumber = at.Number }),
        Edit("follow", Database, (p, _) => p.ChangeMount(Targets.Database, db => db with { Follows = db.Kind == SourceKind.NodePath }), 2),
        Edit("rename-code", Code | Renames, (p, at) => Rename(p, Targets.Code, at)),
        Edit("rename-uploads", Uploads | Renames, (p, at) => Rename(p, Targets.Uploads, at)),
        Edit("rename-db", Database | Renames, (p, at) => Rename(p, Targets.Database, at), weight: 2),
        Edit("move-code", Code | Renames, (p, at) => NameFormerSources(Rename(p, Targets.Code, at), at)),
        Edit("move-uploads", Uploads | Renames, (p, at) => NameFormerSources(Rename(p, Targets.Uploads, at), at)),
        Edit("move-db", Database | Renames, (p, at) => NameFormerSources(Rename(p, Targets.Database, at), at)),
        Edit("moved-from", Renames, NameFormerSources, weight: 2),
        Edit("move-compose-file", Renames, (p, _) => p with { IsFileMoved = !p.IsFileMoved }),
        Edit("revert-mounts", Renames, RevertMounts, weight: 2),
        Operate("registry-away", Database | Registry, run => run.SwitchRegistryAsync(isAway: true), weight: 6),
        Operate("registry-back", Database | Registry, run => run.SwitchRegistryAsync(isAway: false), weight: 6),
        Operate("move-tag", Database | Registry | Inputs, run => run.MoveTagAsync(), weight: 14),
        Operate("store-secret", Inputs, run => run.StoreSecretAsync(), weight: 6),
        Edit("add-backups", Inputs, (p, _) => p with { HasBackups = true }, weight: 3),
    ];

    internal static ImmutableArray<Step> Deploys { get; } =
    [
        Operate("deploy", None, run => run.DeployAsync(), weight: 4),
        Operate("deploy-only-web", Code, run => run.DeployAsync(only: "web"), weight: 2),
        Operate("deploy-bad-migration", Failures, run => run.DeployAsync(broken: "migrate"), weight: 2),
        Operate("deploy-bad-worker", Failures, run => run.DeployAsync(broken: "worker"), weight: 2),
        Operate("deploy-pull", Database | Registry | Inputs, run => run.DeployAsync(pulls: true), weight: 2),
    ];

    /// <summary>Writes by the application. Without a pause, the next command may come before the node has reported them.</summary>
    internal static ImmutableArray<Step> Writes { get; } =
    [
        Operate("write-upload", Uploads, run => run.WriteAsync("uploads/upload#"), weight: 4),
        Operate("write-rows", Database, run => run.WriteAsync("db/rows"), weight: 2),
        Operate("write-log", Database, run => run.WriteAsync("db/log#"), weight: 2),
        Operate("write-cache", Code, run => run.WriteAsync("src/cache#"), weight: 3),
        Operate("write-code", Code, run => run.WriteAsync("src/index")),
        Operate("pause", None, run => run.PauseAsync(), weight: 2),
    ];

    /// <summary>Events between two deploys.</summary>
    internal static ImmutableArray<Step> Events { get; } =
    [
        Operate("rollback", None, run => run.RollBackAsync(), weight: 4),
        Operate("remove-stack", Restarts, run => run.RemoveAsync()),
        Operate("crash-web", Restarts, run => run.CrashAsync("web")),
        Operate("crash-worker", Code | Restarts, run => run.CrashAsync("worker"), weight: 4),
        Operate("crash-db", Database | Restarts, run => run.CrashAsync("db")),
        Operate("crash-daemons", Restarts, run => run.CrashDaemonsAsync()),
        Operate("restart-db", Database, run => run.RestartAsync("db"), weight: 2),
        Operate("stop-start", Restarts, run => run.StopAndStartAsync(tidies: false)),
        Operate("stop-tidy-start", Restarts, run => run.StopAndStartAsync(tidies: true)),
        Operate("backup-code", Code | Backups, run => run.BackUpAsync(Targets.Code), weight: 8),
        Operate("backup-uploads", Uploads | Backups, run => run.BackUpAsync(Targets.Uploads), weight: 8),
        Operate("backup-db", Database | Backups, run => run.BackUpAsync(Targets.Database), weight: 8),
        Operate("restore", Backups, run => run.RestoreAsync(), weight: 12),
        Operate("dry-run", Inputs, run => run.DryRunAsync(), weight: 2),
        Operate("deploy-without-settings", Inputs, run => run.DeployWithoutSettingsAsync(), weight: 2),
        Operate("stop-deploy", Inputs, run => run.StopAndDeployAsync()),
        Operate("rollback-backup", Uploads | Inputs, run => run.RollBackAndBackUpAsync(), weight: 4),
        Operate("power-cut", Nodes, run => run.CutPowerAsync(), weight: 4),
    ];

    /// <summary>No seed draws them, because only the simulation has these entrances. See <see cref="MixEntrances"/>.</summary>
    internal static Step DeployCommit { get; } = Operate("deploy-commit", None, run => run.DeployCommitAsync());

    internal static Step Paste { get; } = Operate("paste", None, run => run.PasteAsync());

    /// <summary>No seed draws them, so that the listed seeds keep their histories. See <see cref="MixSharing"/>.</summary>
    internal static ImmutableArray<Step> Sharing { get; } =
    [
        Edit("toggle-shared-uploads", Nodes, (p, _) => p.ChangeMount(Targets.Uploads, ToggleShared)),
        Edit("toggle-shared-db", Nodes, (p, _) => p.ChangeMount(Targets.Database, ToggleShared)),
    ];

    /// <summary>No seed draws it either. It stands before a history, whose files then state the dialect <c>swarm</c>.</summary>
    internal static Step Swarm { get; } = Edit("swarm", None, (p, _) => p with { IsForSwarm = true });

    internal static ImmutableArray<Step> All { get; } =
    [
        .. Foundations, .. Databases, .. Options, .. Changes, .. Deploys, .. Writes, .. Events, .. SiteSteps.All, DeployCommit, Paste,
        .. Sharing, Swarm,
    ];

    /// <summary>The history gets uploads. Before each of its deploys, the uploads and the database may get or lose the key.</summary>
    internal static ImmutableArray<Step> MixSharing(ImmutableArray<Step> history, ulong seed)
    {
        var random = new Doubles.SeededRandom(seed ^ 0x5ba2_0000_0000_0000);
        var start = Parse(random.Chance(40) ? "mount-uploads copies" : "mount-uploads");
        var after = Parse("write-upload rollback power-cut");
        return [.. start, .. history.SelectMany(Surround)];

        Step[] Surround(Step step) => Deploys.Contains(step) ? [.. Draw(Sharing, 50), step, .. Draw(after, 30)] : [step];

        IEnumerable<Step> Draw(ImmutableArray<Step> steps, int percent) => steps.Where(_ => random.Chance(percent));
    }

    /// <summary>Of three plain deploys, one stays, one comes from a commit, and one is followed by a pasted edit.</summary>
    internal static ImmutableArray<Step> MixEntrances(ImmutableArray<Step> history, ulong seed)
    {
        var turn = (int)(seed % 3);
        return [.. history.SelectMany(step => step.Name == "deploy" ? Choose(step, turn++ % 3) : [step])];

        static Step[] Choose(Step deploy, int entrance) => entrance switch { 0 => [deploy], 1 => [DeployCommit], _ => [deploy, Paste] };
    }

    internal static ImmutableArray<Step> Parse(string history) =>
    [
        .. history.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => All.FirstOrDefault(step => step.Name == name)
            ?? throw new FormatException($"'{name}' is not one of the steps: {string.Join(' ', All)}")),
    ];

    private static Step Edit(string name, Topics topics, Func<Project, EditContext, Project> edit, int weight = 1) =>
        new(name, topics, weight) { Edit = edit };

    private static Step Operate(string name, Topics topics, Func<HistoryRun, Task> operate, int weight = 1) =>
        new(name, topics, weight) { Operate = operate };

    private static ProjectMount Local(string path, string source) => new(path, SourceKind.Checkout, source);

    private static ProjectMount ToggleReadOnly(ProjectMount mount) => mount with { IsReadOnly = !mount.IsReadOnly };

    /// <summary>Only a folder of the checkout and a named volume get the key.</summary>
    private static ProjectMount ToggleShared(ProjectMount mount) => mount with
    {
        IsShared = !mount.IsShared && mount.Path == mount.Target && mount.Kind is SourceKind.Checkout or SourceKind.NamedVolume,
    };

    private static Project Rename(Project project, string target, EditContext at) =>
        project.ChangeMount(target, mount => mount.Source == "" ? mount : mount with { Source = $"{mount.Source}{at.Number}" });

    /// <summary>Gives <c>moved_from</c> to each folder, file and named volume that takes the place of another source.</summary>
    private static Project NameFormerSources(Project project, EditContext at)
    {
        var moved = from mount in project.Mounts.Values
                    join former in at.Stack.Deployed.Mounts.Values on mount.Path equals former.Path
                    where mount.Kind is SourceKind.Checkout or SourceKind.NamedVolume
                    where former.Source != "" && former.Source != mount.Source
                    select mount with { MovedFrom = at.Stack.Deployed.SourceText(former) };
        return moved.Aggregate(project, (changed, mount) => changed.WithMount(mount));
    }

    private static Project RenamePage(Project project, EditContext at) =>
        project.WithoutFiles(path => path.StartsWith("src/page", StringComparison.Ordinal)).WithFiles(at.Content, $"src/page{at.Number}");

    private static Project BuildAssets(Project project, EditContext at) => project
        .WithoutFiles(path => Targets.FromPath(path) == Targets.Assets).WithFiles(at.Content, "dist/index", $"dist/bundle{at.Number}");

    private static Project DownloadUploads(Project project, EditContext at) => at.Stack.Files.Written
        .Where(file => Targets.FromPath(file.Key) == Targets.Uploads)
        .Aggregate(project, (changed, file) => changed.WithFiles(file.Value.Content, file.Key));

    /// <summary>The user's reaction to a refusal. The database's file is back too, in case it is mounted by itself.</summary>
    private static Project RevertMounts(Project project, EditContext at) => project with
    {
        Mounts = project.Mounts.SetItems(at.Stack.Deployed.Mounts),
        Files = project.Files.SetItems(at.Stack.Deployed.Files.Where(file => file.Key == "db/rows")),
        IsFileMoved = at.Stack.Deployed.IsFileMoved,
    };
}
