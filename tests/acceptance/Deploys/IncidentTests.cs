namespace Orchestrator.Tests.Acceptance.Deploys;

/// <summary>The commands of an incident and of a month's chores, on one stack with a database.</summary>
public sealed class IncidentTests
{
    private const string Stack = """
        x-orch: {on_failure: rollback}
        x-app: &app {build: ., init: true, environment: {VERSION: "${VERSION}", PASSWORD: "${PASSWORD}"}}
        services:
          web: {<<: *app, command: [httpd, -f, -p, "80"], deploy: {update_config: {monitor: 1s}, rollback_config: {monitor: 1s}}}
          migrate: {<<: *app, command: [sh, -c, "echo applying $$VERSION; ${MIGRATION:-sleep 3}"], x-orch: {run: before-deploy, timeout: 8s}}
          db: {image: "busybox:latest", init: true, command: [sleep, 1d], volumes: ["data:/data"], deploy: {update_config: {monitor: 1s}}}
        volumes: {data: {x-orch: {copies: 1}}}

        """;

    [Fact]
    public async Task A_team_gets_through_an_incident_and_removes_its_stack_without_a_trace()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var folder = new ScratchFolder();
        var (orch, deploy) = (lab.Orch().WithVariable("ORCH_MONITOR", "1s"), $"stack deploy -c {folder.At("stack.yml")} app");
        await WriteAsync("Dockerfile", "FROM busybox:latest\nHEALTHCHECK --interval=500ms --retries=1 --start-period=1s CMD nc 127.0.0.1 80 -e true\n");
        await WriteAsync(".dockerignore", "*\n");
        await WriteAsync("stack.yml", Stack);
        await WriteAsync("values", "export PASSWORD='pa$word' # of the database\n");
        await orch.RunAsync($"stack env set --env-file {folder.At("values")} app");
        await Version(1).ShowsAsync(deploy, @"app_migrate \| applying 1");
        await Version(1).ShowsAsync($"stack config -c {folder.At("stack.yml")} app", @"PASSWORD: '?pa\$\$word");
        await Version(2).RunAsync($"{deploy} --only web");
        await orch.RunAsync("service scale app_web=2");

        await Version(3).WithVariable("MIGRATION", "sleep 1d").ExitsAsync(deploy, 1, "(?s)applying 3.*timeout of 8s");
        await orch.ShowsAsync("service run -e EXTRA={{x}} -u 7 app_migrate -- env", @"(?s)VERSION=3.*EXTRA=\{\{x\}\}");
        await WriteAsync("mailer.yml", """services: {mailer: {image: "busybox:latest", command: [sh, -c, "echo no SMTP_HOST; exit 1"], restart: "no"}}""");
        await Version(4).ExitsAsync($"{deploy} -c {folder.At("mailer.yml")} --accept VariableUnset", 1, @"(?s)\| no SMTP_HOST.*were rolled back");
        await orch.ShowsAsync("service logs app_mailer", "no SMTP_HOST");
        await orch.ShowsAsync("stack logs app", "no SMTP_HOST");
        await orch.ShowsAsync("stack rollback app", "To go back further: orch stack rollback app --to 1");
        await orch.ShowsAsync("stack rollback app", "Rolling app back to version 1");
        await orch.ShowsAsync("exec app_web.2 env", "VERSION=1");

        await orch.ShowsAsync("stack stop app", "(?s)Stopping service app_web.*Stopping service app_db");
        await orch.ShowsAsync("stack start app", "app_web +2/2 running");
        await orch.RunAsync("service restart app_db");
        await orch.EventuallyAsync("volume ls", "app_data .* 1/1");
        await orch.ExitsAsync("stack rm --volumes app", 1, "(?s)volume app_data on host.*nothing was changed");
        await orch.ShowsAsync("stack rm app", "To delete them: orch stack rm --volumes app");
        await orch.ShowsAsync("stack rm --volumes --force app", "(?s)Removing volume app_data on.*Removing variable PASSWORD");
        await orch.ShowsAsync("volume ls --all --quiet", "^$");

        CommandRunner Version(int number) => orch.WithVariable("VERSION", $"{number}");

        Task WriteAsync(string name, string text) => File.WriteAllTextAsync(folder.At(name), text);
    }
}
