using System.Globalization;

namespace Orchestrator.Tests.Support;

/// <summary>A cluster of one host, and a client outside of it that trusts the cluster's private CA.</summary>
internal sealed class RoutedHost(OrchHost host) : IAsyncDisposable
{
    /// <summary>Serves the text <c>hello</c> on port 3000.</summary>
    internal const string Program = "mkdir /www; echo hello >/www/index.html; exec httpd -f -p 3000 -h /www";

    internal OrchHost Host => host;

    internal string ProxyFolder => $"{host.Root}/data/proxy";

    private string CaFile => $"{host.Root}/ca.pem";

    internal static async Task<RoutedHost> StartAsync() => new(await CliHost.StartAsync());

    internal async Task<string> OrchAsync(params string[] arguments) => (await host.OrchAsync(arguments)).Succeeded().Output;

    /// <summary>Deploys the stack <c>shop</c> with the route <c>shop.test</c>, and returns the command's output.</summary>
    internal async Task<string> DeployAsync() => (await TryDeployAsync()).Succeeded().Output;

    internal async Task<ShellResult> TryDeployAsync()
    {
        var file = await CliHost.WriteAsync(host, "stack.yml", $$"""
            services:
              web:
                image: busybox:latest
                init: true
                command: [sh, -c, "{{Program}}"]
                x-orch: {routes: [shop.test]}
            """);
        var result = await host.OrchAsync("stack", "deploy", "-c", file, "shop");
        await File.WriteAllTextAsync(CaFile, await OrchAsync("route", "ca"));
        return result;
    }

    /// <summary>Runs curl, for which every name leads to the host.</summary>
    internal Task<ShellResult> CurlAsync(params string[] arguments) => Shell.RunAsync(
        "curl", ["-sS", "--noproxy", "*", "--max-time", "60", "--cacert", CaFile, "--connect-to", $"::{host.Address}:", .. arguments]);

    internal Task ServesAsync(string url = "https://shop.test/") =>
        Shell.EventuallyAsync($"a verified response of {url}", () => CurlAsync(url), result => result.Output == "hello\n");

    internal async Task<int[]> ProxyPidsAsync() =>
    [
        .. (await Shell.RunAsync("pgrep", ["-f", $"proxy --dir {ProxyFolder}$"])).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(pid => int.Parse(pid, CultureInfo.InvariantCulture)),
    ];

    internal Task ProxyEndsAsync() => Shell.EventuallyAsync("the end of the proxy", ProxyPidsAsync, pids => pids.Length == 0);

    public ValueTask DisposeAsync() => host.DisposeAsync();
}
