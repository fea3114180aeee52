using System.Text;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The stack and the commands that the tests of backups share.</summary>
internal static class BackupSteps
{
    internal const string Password = "correct horse";
    internal const string Volume = "shop_data";

    /// <summary>Returns the task's container.</summary>
    /// <param name="settings">The settings of <c>backup</c> other than the password, in YAML's flow style.</param>
    /// <param name="secret">An external secret that the settings name.</param>
    internal static async Task<string> DeployAsync(OrchHost host, string settings, string? secret = null)
    {
        await CreateSecretAsync(host, "backup_password", Password);
        var file = await CliHost.WriteAsync(host, "shop.yml", $$"""
            services:
              db:
                image: busybox:latest
                command: [sleep, infinity]
                stop_grace_period: 100ms
                volumes: ["data:/data"]
                deploy:
                  restart_policy: {delay: 100ms}
            volumes:
              data:
                x-orch:
                  backup: {password: backup_password, {{settings}} }
            secrets:
              backup_password: {external: true}
              {{(secret is null ? "" : secret + ": {external: true}")}}
            """);
        await OrchAsync(host, "stack", "deploy", "--detach", "--resolve-image", "never", "-c", file, "shop");
        await UntilAsync(host, "the volume is active", volume => volume.IsActive);
        return await RunningAsync(host, except: "");
    }

    internal static async Task CreateSecretAsync(OrchHost host, string name, string content) =>
        (await host.ClientAsync("orch", content, "secret", "create", name, "-")).Succeeded();

    internal static Task<string> RunningAsync(OrchHost host, string except) =>
        Shell.EventuallyAsync("a running task", () => OrchAsync(host, "ps", "--quiet"), id => id.Length > 0 && id != except);

    internal static Task<string> UntilAsync(OrchHost host, string what, Func<OwnedVolume, bool> condition) => Shell.EventuallyAsync(
        what, async () => (await host.GetAsync("/orch/volumes")).GetRawText(),
        json => json.StartsWith('[') && ModelJson.Read<IReadOnlyList<VolumeOverview>>(Encoding.UTF8.GetBytes(json)) is [var one]
            && condition(one.Volume));

    internal static Task<string> ExecAsync(OrchHost host, string container, string script) =>
        OrchAsync(host, "exec", container, "sh", "-ec", script);

    internal static async Task<string> OrchAsync(OrchHost host, params string[] arguments) =>
        (await host.OrchAsync(arguments)).Succeeded().Output.Trim();

    internal static async Task<string> FailAsync(OrchHost host, params string[] arguments)
    {
        var result = await host.OrchAsync(arguments);
        Assert.NotEqual(0, result.ExitCode);
        return result.Error;
    }
}
