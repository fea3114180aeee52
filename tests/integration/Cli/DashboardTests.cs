using System.Diagnostics;
using System.Net.WebSockets;
using System.Text;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Integration.Cli;

/// <summary>
/// The calls that the pages of <c>orch dashboard</c> make, against a real daemon. The acceptance tests open the pages themselves.
/// </summary>
public sealed partial class DashboardTests : IAsyncLifetime
{
    private readonly HttpClient browser = new();
    private OrchHost host = null!;
    private Process? command;
    private Uri address = null!;

    public async ValueTask InitializeAsync() => host = await CliHost.StartAsync();

    /// <summary>Starts the dashboard and enters it.</summary>
    private async Task EnterAsync(params string[] flags)
    {
        command = Process.Start(
            new ProcessStartInfo(OrchBinary.Client, ["-H", $"unix://{host.Socket}", "dashboard", .. flags])
            {
                RedirectStandardOutput = true, UseShellExecute = false, RedirectStandardInput = true,
            })!;
        string? line;
        while ((line = await command.StandardOutput.ReadLineAsync(CancellationToken.None)) is not null && !Address().IsMatch(line))
        {
        }

        address = new Uri(Address().Match(line ?? throw new InvalidOperationException("orch dashboard ended")).Value);
        using var page = await browser.GetAsync(address, CancellationToken.None);
        Assert.Contains("main.js", await page.Content.ReadAsStringAsync(CancellationToken.None), StringComparison.Ordinal);
        browser.DefaultRequestHeaders.Add("Cookie", page.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
    }

    public async ValueTask DisposeAsync()
    {
        browser.Dispose();
        command?.Kill();
        command?.Dispose();
        if (host is not null)
            await host.DisposeAsync();
    }

    [Fact]
    public async Task A_browser_has_a_terminal_and_the_files_of_a_container()
    {
        await EnterAsync();
        (await host.OrchAsync("run", "-d", "--name", "box", "busybox", "sleep", "1000")).Succeeded();

        using var uploaded = await browser.PutAsync(
            At("own/containers/box/file?path=/tmp/a%20%22b%22.txt"), new StringContent("some text"), CancellationToken.None);
        Assert.True(uploaded.IsSuccessStatusCode, await uploaded.Content.ReadAsStringAsync(CancellationToken.None));
        Assert.Contains("""{"name":"a \u0022b\u0022.txt","size":9,""",
            await browser.GetStringAsync(At("api/orch/containers/box/files?path=/tmp"), CancellationToken.None), StringComparison.Ordinal);
        Assert.Equal(
            "some text", await browser.GetStringAsync(At("own/containers/box/file?path=/tmp/a%20%22b%22.txt"), CancellationToken.None));
        using var missing = await browser.GetAsync(At("api/orch/containers/box/files?path=/nowhere"), CancellationToken.None);
        Assert.Equal(404, (int)missing.StatusCode);

        using var ended = await ShellAsync("echo $((6*7)); exit\n");
        Assert.Contains("\r\n42\r\n", await ScreenAsync(ended), StringComparison.Ordinal);

        using var left = await ShellAsync("sleep 2000\n");
        await Shell.EventuallyAsync("a program in the terminal", () => host.OrchAsync("top", "box"),
            r => r.Output.Contains("sleep 2000", StringComparison.Ordinal));
        left.Abort(); // as a browser whose page is closed
        await Shell.EventuallyAsync(
            "the end of the shell and its program", () => host.OrchAsync("top", "box"), r => r.Output.Split('\n').Length == 3);
    }

    [Fact]
    public async Task A_read_only_dashboard_gives_no_secret_token_key_or_login()
    {
        const string secret = "the-bytes-of-the-secret", password = "the-password-of-the-registry";
        const string variable = "the-value-of-the-variable", key = "the-key-of-the-webhook";
        await EnterAsync("--read-only");
        Directory.CreateDirectory(Path.Combine(host.Root, "config"));
        await CliHost.WriteAsync(host, "secret", secret);
        await CliHost.WriteAsync(
            host, "config/config.json", $$"""{"auths": {"docker.io": {"username": "ann", "password": "{{password}}"} } }""");
        var file = await CliHost.WriteAsync(host, "s.yml",
            "services: {web: {image: busybox, command: sleep 1000, secrets: [word], environment: [WORD=" + variable + "]}}\n"
            + "secrets: {word: {file: ./secret}}\n");
        await OrchAsync(
            "--config", Path.Combine(host.Root, "config"), "stack", "deploy", "-q", "--resolve-image", "never", "--with-registry-auth",
            "-c", file, "s");
        await OrchAsync("swarm", "update", "--autolock", "--notify", $"http://127.0.0.1:1/{key}");
        string[] hidden =
        [
            secret, Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)), password, variable, key, "PRIVATE KEY",
            await OrchAsync("swarm", "unlock-key", "-q"), await OrchAsync("swarm", "join-token", "-q", "worker"),
            await OrchAsync("swarm", "join-token", "-q", "manager"), await OrchAsync("registry", "token", "create", "ci"),
        ];
        var container = await OrchAsync("ps", "-q");

        string[] allowed =
        [
            "api/info", "api/system/df", "api/orch/audit", "api/orch/health", "api/orch/problems?all=1", "api/orch/storage",
            "api/orch/stacks/s", "own/stacks/s/file", "api/services", "api/services/s_web?insertDefaults=1", "api/tasks", "api/nodes",
            "api/secrets", "api/secrets/s_word", "api/containers/json", $"api/containers/{container}/json",
            $"api/events?since=1&until={TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1}",
        ];
        foreach (var path in allowed)
        {
            var text = await browser.GetStringAsync(At(path), CancellationToken.None);
            Assert.All(hidden, one => Assert.DoesNotContain(one, text, StringComparison.Ordinal));
        }

        foreach (var path in (string[])["own/containers/s_web.1/file?path=/run/secrets/word", $"own/containers/{container}/file?path=/run"])
        {
            using var download = await browser.GetAsync(At(path), CancellationToken.None);
            Assert.Equal(403, (int)download.StatusCode);
        }

        using var preview = await browser.PostAsync(At("own/stacks/s/preview"), new StringContent("services: {}"), CancellationToken.None);
        Assert.Equal(403, (int)preview.StatusCode);

        async Task<string> OrchAsync(params string[] arguments) => (await host.OrchAsync(arguments)).Succeeded().Output.Trim();
    }

    /// <summary>Opens a terminal in the container and types.</summary>
    private async Task<ClientWebSocket> ShellAsync(string keys)
    {
        using var made = await browser.PostAsync(At("api/containers/box/exec"),
            new StringContent("""{"AttachStdin":true,"AttachStdout":true,"Tty":true,"Cmd":["sh"]}""", Encoding.UTF8, "application/json"),
            CancellationToken.None);
        var exec = Id().Match(await made.Content.ReadAsStringAsync(CancellationToken.None)).Value;
        var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("Cookie", browser.DefaultRequestHeaders.GetValues("Cookie").Single());
        await socket.ConnectAsync(new UriBuilder(At($"terminal/{exec}")) { Scheme = "ws" }.Uri, CancellationToken.None);
        await socket.SendAsync(Encoding.UTF8.GetBytes(keys), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        return socket;
    }

    private Uri At(string path) => new(address, $"/{path}");

    /// <summary>Reads the program's output until it ends.</summary>
    private static async Task<string> ScreenAsync(ClientWebSocket socket)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1), TimeProvider.System);
        var screen = new StringBuilder();
        var buffer = new byte[4096];
        while (await socket.ReceiveAsync(buffer, limit.Token) is { MessageType: not WebSocketMessageType.Close } read)
            screen.Append(Encoding.UTF8.GetString(buffer, 0, read.Count));
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, limit.Token);
        return screen.ToString();
    }

    [GeneratedRegex(@"http://\S+key=\w+", RegexOptions.CultureInvariant)]
    private static partial Regex Address();

    [GeneratedRegex("[0-9a-f]{64}", RegexOptions.CultureInvariant)]
    private static partial Regex Id();
}
