using System.Diagnostics;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Debian's <c>docker-registry</c> on a loopback port of its own, gone with the test.</summary>
internal sealed class RegistryServer : IAsyncDisposable
{
    /// <summary>Of the user <c>ann</c>.</summary>
    internal const string Password = "secret";

    private const string Users = "ann:$2b$04$HfHXJWzzsqEzirIQEez.2Oms1Eob92eJcDWGmh1XrPJItFffbZZGG\n";

    private readonly ScratchFolder folder = new();
    private readonly Process process;

    private RegistryServer(string address, string settings, string[] inside)
    {
        Address = address;
        File.WriteAllText(folder.At("users"), Users);
        File.WriteAllText(folder.At("config.yml"), $$"""
            version: 0.1
            log: {level: error, accesslog: {disabled: true} }
            storage:
              filesystem: {rootdirectory: {{folder.At("data")}} }
              delete: {enabled: true}
            {{settings.Replace("USERS", folder.At("users"), StringComparison.Ordinal)}}
            """);
        string[] command = [.. inside, "docker-registry", "serve", folder.At("config.yml")];
        process = Process.Start(
            new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardError = true, RedirectStandardOutput = true, UseShellExecute = false,
            })!;
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
    }

    /// <summary><c>127.0.0.1:PORT</c>, or the host's address.</summary>
    internal string Address { get; }

    /// <summary>Starts one that takes anybody, or <c>ann</c> alone.</summary>
    /// <param name="isGuarded">Whether name and password are asked for.</param>
    /// <param name="certificates">The folder of <c>cert.pem</c> and <c>key.pem</c>; null: plain HTTP.</param>
    /// <param name="host">On whose loopback it listens; null: this machine's.</param>
    /// <param name="isOpen">Whether other hosts reach it, too.</param>
    internal static async Task<RegistryServer> StartAsync(
        bool isGuarded = false, string? certificates = null, OrchHost? host = null, bool isOpen = false)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/docker-registry"), "needs the package docker-registry");
        var port = FreePorts.Next();
        var tls = certificates is null ? "" : $", tls: {{certificate: {certificates}/cert.pem, key: {certificates}/key.pem}}";
        var auth = isGuarded ? "auth: {htpasswd: {realm: test, path: USERS}}" : "";
        var address = $"{(isOpen ? host!.Address : "127.0.0.1")}:{port}";
        if (isOpen)
            (await host!.InsideAsync(StockNetwork.Allow("tcp", port))).Succeeded();
        var server = new RegistryServer(address, $"http: {{addr: \"{address}\", secret: test{tls}}}\n{auth}", host?.Inside ?? []);
        await Shell.EventuallyAsync(
            "an answering registry",
            () => Ask([.. host?.Inside ?? [], "curl", "-sk", "-o", "/dev/null",
                $"{(certificates is null ? "http" : "https")}://{server.Address}/v2/"]),
            r => r.ExitCode == 0);
        return server;
    }

    private static Task<ShellResult> Ask(string[] command) => Shell.RunAsync(command[0], command[1..]);

    public async ValueTask DisposeAsync()
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
        folder.Dispose();
    }
}
