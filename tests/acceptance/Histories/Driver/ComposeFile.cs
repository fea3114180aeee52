using Orchestrator.Tests.Acceptance.Histories.Model;

namespace Orchestrator.Tests.Acceptance.Histories.Driver;

/// <summary>Writes a project's Compose file.</summary>
internal static class ComposeFile
{
    /// <summary>Every host has it, and no registry.</summary>
    internal const string Image = "localhost:1/app";

    /// <summary>SIGUSR1 makes it crash.</summary>
    private const string Server = """restart: always, command: [sh, -c, 'trap "exit 0" TERM; trap "exit 1" USR1; sleep 1d & wait']""";

    /// <summary>With a health check it never counts as running, however slow the machine is.</summary>
    private const string BrokenServer =
        """command: ["false"], healthcheck: {test: [CMD, "false"]}, deploy: {restart_policy: {delay: 1s}}""";

    internal static string Format(Project project, string repository)
    {
        var volumes = Mapping(
            (project.HasCopies, "copies: 1, every: 2s, failover: {max_age: 10m}"),
            (project.HasBackups, $"backup: {{to: {repository}, password: key}}"));
        var settings = Mapping(
            (project.IsProtected, "protected: true"),
            (project.RollsBack, "on_failure: rollback"),
            (volumes != "{}", $"volumes: {volumes}"));
        var named = project.Mounts.Values.Select(mount => (mount.Kind == SourceKind.NamedVolume, $"{mount.Source}: {{}}"));
        return $"""
            x-orch: {settings}
            services:
            {string.Join('\n', project.Services.Select(service => $"  {service}: {Format(service, project)}"))}
            volumes: {Mapping([.. named])}
            secrets: {Mapping((project.HasBackups, "key: {environment: BACKUP_KEY}"))}

            """;
    }

    private static string Format(string service, Project project)
    {
        var mounts = project.MountsOf(service).ToLookup(mount => mount.Kind == SourceKind.ImageVolume);
        var (isMigration, isBroken) = (service == "migrate", project.Broken == service);
        string[] dependencies = isMigration ? ["db"] : ["db", "web"];
        return Mapping(
            (true, $"image: '{(mounts[true].Any() ? LabRegistry.Image : Image)}', environment: [RELEASE={project.Release}]"),
            (isMigration, $"command: [sh, -c, exit {(isBroken ? 1 : 0)}], x-orch: {{run: before-deploy}}"),
            (!isMigration, isBroken ? BrokenServer : Server),
            (service is "migrate" or "worker", $"depends_on: [{string.Join(", ", dependencies.Intersect(project.Services))}]"),
            (true, $"volumes: [{string.Join(", ", mounts[false].Select(mount => Format(mount, project)))}]"));
    }

    private static string Format(ProjectMount mount, Project project) => mount switch
    {
        { Kind: SourceKind.AnonymousVolume } => $"/app/{mount.Path}",
        { Follows: true } => $"{{type: bind, source: {mount.Source}, target: /app/{mount.Path}, x-orch: {{data: follow}}}}",
        _ => $"'{project.SourceText(mount)}:/app/{mount.Path}{(mount.IsReadOnly ? ":ro" : "")}'",
    };

    private static string Mapping(params (bool IsPresent, string Text)[] entries) =>
        $"{{{string.Join(", ", entries.Where(entry => entry.IsPresent).Select(entry => entry.Text))}}}";
}
