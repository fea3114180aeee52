namespace Orchestrator.Tests.Acceptance.Deploys;

/// <summary>A stack with a migration, as one release.</summary>
public sealed class ReleaseTests
{
    [Fact]
    public async Task A_failed_migration_changes_nothing_and_a_crashing_worker_takes_the_whole_stack_back()
    {
        await using var lab = await LabCluster.UpAsync(1);
        var orch = lab.Orch();
        using var folder = new ScratchFolder();

        await DeployAsync(1, "true", "sleep 1d", 0, "(?s)Running migration app_migrate.*Updating app_web, app_worker");
        await DeployAsync(
            2, "echo no such table; exit 1", "sleep 1d", 1, @"(?s)\| no such table.*No service was changed: version 1 is still running");
        await orch.ShowsAsync("stack ps app", "has failed while migrating");
        await orch.ShowsAsync("stack rollback app", @"(?s)\A(?!.*Updating service app_web).*Unchanged: ");
        await DeployAsync(3, "true", "exit 3", 1, @"(?s)app_worker: task: non-zero exit \(3\).*all services were rolled back to version 1");
        await orch.ShowsAsync("exec app_web.1 env", "VERSION=1");
        await orch.ExitsAsync("problems", 1, "the deploy of stack app has failed");

        async Task DeployAsync(int version, string migration, string worker, int code, string pattern)
        {
            await File.WriteAllTextAsync(folder.At("stack.yml"), $$"""
                x-orch: {on_failure: rollback}
                x-app: &app {image: "busybox:latest", init: true, environment: {VERSION: "{{version}}"} }
                services:
                  web: {<<: *app, command: [sleep, 1d]}
                  worker: {<<: *app, command: [sh, -c, "{{worker}}"]}
                  migrate: {<<: *app, command: [sh, -c, "{{migration}}"], x-orch: {run: before-deploy} }
                """);
            await orch.ExitsAsync($"stack deploy -c {folder.At("stack.yml")} app", code, pattern);
        }
    }
}
