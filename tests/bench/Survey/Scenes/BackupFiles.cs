namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>The stack <c>vault</c>, whose volumes are backed up to a folder, and restic with a repository beside that folder.</summary>
internal static class BackupFiles
{
    internal const string Restic = "restic --repo peer-repository --password-file password";

    internal const string Deploy = "orch stack deploy -c vault.yml vault", Remove = "orch stack rm -v --force vault";

    /// <summary>Each service <c>appN</c> has the volume <c>dataN</c>.</summary>
    internal static async Task WriteAsync(string folder, int services)
    {
        var numbers = Enumerable.Range(1, services).ToList();
        await File.WriteAllTextAsync($"{folder}/password", "the password of the survey's backups");
        await File.WriteAllLinesAsync($"{folder}/vault.yml",
        [
            $"x-orch: {{volumes: {{backup: {{to: {folder}/repository, password: password}}}}}}",
            "secrets: {password: {file: ./password}}",
            "x-app: &app {image: 'busybox:latest', init: true, command: [sleep, 1d], deploy: {update_config: {monitor: 1ms}}}",
            "services:", .. numbers.Select(n => $"  app{n}: {{<<: *app, volumes: ['data{n}:/data']}}"),
            "volumes:", .. numbers.Select(n => $"  data{n}:"),
        ]);
    }

    /// <summary>A script that runs only the first time.</summary>
    internal static string Once(string marker, string script) => $"[ -e {marker} ] || {{ {script}; touch {marker}; }}\n";
}
