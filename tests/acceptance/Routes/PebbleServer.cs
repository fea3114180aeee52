using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>Pebble, the test authority of Let's Encrypt, with a DNS server at which every name has the address 127.0.0.1.</summary>
internal sealed class PebbleServer : IAsyncDisposable
{
    private readonly ScratchFolder folder = new();
    private readonly List<Process> processes = [];
    private readonly (int Acme, int Management, int Dns, int DnsManagement) ports =
        (FreePorts.Next(), FreePorts.Next(), FreePorts.Next(), FreePorts.Next());

    /// <param name="httpPort">The port at which it validates HTTP-01.</param>
    /// <param name="settings">Further members of its configuration, each after a comma.</param>
    internal PebbleServer(int httpPort, string settings = "")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        TrustedRoot = Sites.SelfSigned(key, now.AddDays(-1), now.AddDays(1), "127.0.0.1");
        File.WriteAllText(folder.At("cert.pem"), TrustedRoot);
        File.WriteAllText(folder.At("key.pem"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(folder.At("pebble.json"), $$"""
            { "pebble": {
                "listenAddress": "127.0.0.1:{{ports.Acme}}", "managementListenAddress": "127.0.0.1:{{ports.Management}}",
                "certificate": "{{folder.At("cert.pem")}}", "privateKey": "{{folder.At("key.pem")}}", "httpPort": {{httpPort}}
                {{settings}}
            } }
            """);
        Start(
            "pebble-challtestsrv", "-dns01", $"127.0.0.1:{ports.Dns}", "-management", $"127.0.0.1:{ports.DnsManagement}", "-http01=",
            "-https01=", "-tlsalpn01=", "-defaultIPv6=");
        Start("pebble", "-strict", "-config", folder.At("pebble.json"), "-dnsserver", $"127.0.0.1:{ports.Dns}");
    }

    internal string Directory => $"https://127.0.0.1:{ports.Acme}/dir";

    /// <summary>The certificate of its own HTTPS, in PEM.</summary>
    internal string TrustedRoot { get; }

    /// <summary>The URL below which <c>set-txt</c> and <c>clear-txt</c> change the DNS server's records.</summary>
    internal string DnsApi => $"http://127.0.0.1:{ports.DnsManagement}";

    internal ConcurrentQueue<string> Lines { get; } = new();

    internal int Count(string text) => Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Waits until both servers respond, and returns the root of the certificates that Pebble issues.</summary>
    internal async Task<string> ReadyAsync()
    {
        await GetAsync(DnsApi);
        await GetAsync(Directory);
        return await GetAsync($"https://127.0.0.1:{ports.Management}/roots/0");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        folder.Dispose();
    }

    private async Task<string> GetAsync(string url) => (await Shell.EventuallyAsync(
        $"a response of {url}", () => Shell.RunAsync("curl", ["-sS", "--noproxy", "*", "--cacert", folder.At("cert.pem"), url]),
        result => result.ExitCode == 0)).Output;

    private void Start(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo($"/usr/bin/{program}", arguments)
        {
            RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false,
        };
        start.Environment.Clear();
        start.Environment["PEBBLE_VA_NOSLEEP"] = "1";
        start.Environment["PEBBLE_WFE_NONCEREJECT"] = "25";
        start.Environment["PEBBLE_WFE_ORDERS_PER_PAGE"] = "1";
        var process = Process.Start(start)!;
        processes.Add(process);
        process.OutputDataReceived += (_, line) => Lines.Enqueue(line.Data ?? "");
        process.ErrorDataReceived += (_, line) => Lines.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }
}
