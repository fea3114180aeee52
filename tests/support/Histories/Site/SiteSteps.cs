using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Histories.Site;

/// <summary>The files of the site's folder that several steps use.</summary>
internal static class SiteFiles
{
    /// <summary>Every release edits it, and no program changes its name or its bytes. So it says which release the folder has.</summary>
    internal const string Index = "index";

    /// <summary>The application holds it open. No release edits it.</summary>
    internal const string Rows = "rows";
}

/// <summary>The steps of the topic <see cref="Topics.Site"/>, by the part of a history in which they are drawn.</summary>
internal static class SiteSteps
{
    internal static Step Mount { get; } = Edit("mount-site", (p, at) =>
        Release(p.WithMount(new(Targets.Site, SourceKind.Checkout, "www")), at, SiteFiles.Rows, "config", "old", "lib/plugin"));

    internal static Step SetupService { get; } = Edit("setup-service", (p, _) => p with { HasSetupService = true });

    internal static ImmutableArray<Step> Releases { get; } =
    [
        Edit("edit-site", (p, at) => Release(p, at)),
        Edit("add-installer", (p, at) => Release(p, at, "install", "run", "cache/keep")),
    ];

    /// <summary>Each adds to the migration of the next deploy. Most act on a file of the first release and on a later one.</summary>
    internal static ImmutableArray<Step> Migrations { get; } =
    [
        Migrate("migration-deletes", _ => [new(ActKind.Delete, "old"), new(ActKind.Delete, "install")]),
        Migrate("migration-renames", number => [new(ActKind.Rename, SiteFiles.Rows, $"rows{number}")]),
        Migrate("migration-chowns", _ => [new(ActKind.ChangeOwner, "lib", "33:33"), new(ActKind.ChangeOwner, "cache", "33:33")]),
        Migrate("migration-chmods", _ => [new(ActKind.ChangeMode, "config", "600"), new(ActKind.ChangeMode, "run", "755")]),
        Migrate("migration-appends", number => [new(ActKind.Append, SiteFiles.Rows, $"migration-{number}")]) with { Weight = 2 },
    ];

    internal static Step Open { get; } = Act("app-opens", number => new(ActKind.Open, SiteFiles.Rows, $"stop-{number}"));

    /// <summary>The application's acts that change neither names nor bytes.</summary>
    internal static ImmutableArray<Step> AttributeActs { get; } =
    [
        Act("app-chowns", _ => new(ActKind.ChangeOwner, SiteFiles.Index, "82:82")),
        Act("app-chmods", _ => new(ActKind.ChangeMode, SiteFiles.Rows, "640")),
    ];

    /// <summary>The application's acts, except for <see cref="Open"/>.</summary>
    internal static ImmutableArray<Step> Acts { get; } =
    [
        Act("app-writes-open", number => new(ActKind.WriteOpen, "", $"application-{number}")) with { Weight = 3 },
        Act("app-creates", number => new(ActKind.Append, $"note{number}", $"application-{number}")),
        Act("app-deletes", _ => new(ActKind.Delete, "config")),
        Act("app-deletes-directory", _ => new(ActKind.Delete, "lib")),
        Act("app-renames", number => new(ActKind.Rename, SiteFiles.Rows, $"rows{number}")),
        Act("app-renames-directory", number => new(ActKind.Rename, "lib", $"lib{number}")),
        .. AttributeActs,
    ];

    internal static ImmutableArray<Step> All { get; } = [Mount, SetupService, .. Releases, .. Migrations, Open, .. Acts];

    private static Step Edit(string name, Func<Project, EditContext, Project> edit) => new(name, Topics.Site) { Edit = edit };

    private static Step Migrate(string name, Func<int, FileAct[]> acts) => Edit(name, (p, at) => p.HasSite
        ? p.WithService("migrate") with { Migration = [.. p.Migration, .. acts(at.Number)], MigrationStep = at.Number }
        : p);

    private static Step Act(string name, Func<int, FileAct> act) => new(name, Topics.Site) { Operate = run => run.ActAsync(act) };

    private static Project Release(Project project, EditContext at, params string[] names) =>
        project.WithFiles(at.Content, [.. names.Append(SiteFiles.Index).Select(name => $"{Targets.Site}/{name}")]);
}
