using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Histories;

/// <summary>Writes a project's Compose file.</summary>
internal static class ComposeFile
{
    /// <summary>Every host has it, and no registry.</summary>
    internal const string Image = "localhost:1/app";

    /// <summary>It is in the registry, and has <c>VOLUME /app/db</c>.</summary>
    internal const string DatabaseImage = "localhost:5000/db:1";

    /// <summary>The script that the site's main process runs and deletes at SIGUSR2.</summary>
    internal const string ActFile = "/dev/shm/act";

    /// <summary>Begins a script that acts in the site's folder.</summary>
    internal const string EnterSite = $"cd /app/{Targets.Site}";

    /// <summary>SIGUSR1 makes it crash.</summary>
    private const string Server = """restart: always, command: [sh, -c, 'trap "exit 0" TERM; trap "exit 1" USR1; sleep 1d & wait']""";

    private const string SiteServer = $"""
        restart: always, command: [sh, -c, 'trap "exit 0" TERM; trap "exit 1" USR1;
            trap "if [ -e {ActFile} ]; then . {ActFile}; rm {ActFile}; fi" USR2; sleep 1d & while :; do wait; done']
        """;

    /// <summary>With a health check it never counts as running, however slow the machine is.</summary>
    private const string BrokenServer =
        """command: ["false"], healthcheck: {test: [CMD, "false"]}, deploy: {restart_policy: {delay: 1s}}""";

    /// <summary>The Compose file, and the text of <c>compose.orch.yml</c> if the checkout has one.</summary>
    internal static (string Compose, string? Settings) Format(Project project, string repository)
    {
        var named = project.Mounts.Values.Select(mount =>
            (mount.Kind == SourceKind.NamedVolume, $"{mount.Source}: {Mapping((mount.IsShared, "x-orch: {data: shared}"))}"));
        var (settings, services) = (FormatSettings(project, repository), $"""
            services:
            {string.Join('\n', project.Services.Select(service => $"  {service}: {Format(service, project)}"))}
            volumes: {Mapping([.. named])}

            """);
        if (!project.HasInputs)
            return (settings + services, null);
        return (services, project.LacksSettings ? null : settings);
    }

    private static string FormatSettings(Project project, string repository)
    {
        var volumes = Mapping(
            (project.HasCopies, "copies: 1, every: 2s, failover: {max_age: 10m}"),
            (project.HasBackups, $"backup: {{to: {repository}, password: key}}"));
        var settings = Mapping(
            (project.IsForSwarm, "dialect: swarm"),
            (project.IsProtected, "protected: true"),
            (project.RollsBack, "on_failure: rollback"),
            (project.PinsImages, "images: pinned"),
            (volumes != "{}", $"volumes: {volumes}"));
        return $"""
            x-orch: {settings}
            secrets: {Mapping((project.HasBackups, "key: {environment: BACKUP_KEY}"))}

            """;
    }

    private static string Format(string service, Project project)
    {
        var mounts = project.MountsOf(service).ToLookup(mount => mount.Kind == SourceKind.ImageVolume);
        var isMigration = service == "migrate";
        var hasSetupService = project.HasSetupService && project.Services.Contains("migrate");
        string[] dependencies = isMigration ? ["db"] : ["db", "web"];
        return Mapping(
            (true, $"image: '{(mounts[true].Any() ? DatabaseImage : Image)}'"),
            (true, $"environment: [RELEASE={project.Release}{(project.HasInputs ? ", 'SECRET=${SECRET}'" : "")}]"),
            (true, isMigration ? FormatMigration(project) : FormatServer(service, project)),
            (isMigration && project.Migration.Count > 0, $"labels: [step={project.MigrationStep}]"),
            (isMigration && !hasSetupService, "x-orch: {run: before-deploy}"),
            (service == "web" && hasSetupService, "depends_on: {migrate: {condition: service_completed_successfully}}"),
            (service is "migrate" or "worker", $"depends_on: [{string.Join(", ", dependencies.Intersect(project.Services))}]"),
            (true, $"volumes: [{string.Join(", ", mounts[false].Select(mount => Format(mount, project)))}]"));
    }

    private static string FormatMigration(Project project)
    {
        var exit = project.Broken == "migrate" ? "exit 1" : "exit 0";
        string[] commands = project.Migration.Count == 0 ? [exit] : [EnterSite, .. project.Migration.Select(act => act.Command), exit];
        return $"command: [sh, -c, '{string.Join("; ", commands)}']";
    }

    private static string FormatServer(string service, Project project)
    {
        if (project.Broken == service)
            return BrokenServer;
        return service == "web" && project.HasSite ? SiteServer : Server;
    }

    private static string Format(ProjectMount mount, Project project)
    {
        if (mount.Kind == SourceKind.AnonymousVolume)
            return $"/app/{mount.Path}";

        // Without Git, only the user can say that all of the checkout's files there are code.
        var syncsAll = mount.Target == Targets.Site && !project.HasGit;
        var isOutside = project is { IsFileMoved: true, HasGit: false } && mount.Kind == SourceKind.Checkout;
        var keys = Mapping(
            (isOutside && !syncsAll && !mount.SyncsVendor, "sync: []"),
            (mount.Follows, "data: follow"), (mount is { IsShared: true, Kind: SourceKind.Checkout }, "data: shared"),
            (mount.SyncsVendor, "sync: [vendor]"), (syncsAll, "sync: [.]"),
            (mount.MovedFrom is not null, $"moved_from: {mount.MovedFrom}"));
        if (keys == "{}")
            return $"'{project.SourceText(mount)}:/app/{mount.Path}{(mount.IsReadOnly ? ":ro" : "")}'";
        return Mapping(
            (true, $"type: {(mount.Kind == SourceKind.NamedVolume ? "volume" : "bind")}"),
            (true, $"source: {project.SourceText(mount)}, target: /app/{mount.Path}, x-orch: {keys}"),
            (mount.IsReadOnly, "read_only: true"));
    }

    private static string Mapping(params (bool IsPresent, string Text)[] entries) =>
        $"{{{string.Join(", ", entries.Where(entry => entry.IsPresent).Select(entry => entry.Text))}}}";
}
