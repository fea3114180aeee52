using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Cli.Commands.Oidc;

/// <summary>The authorization code flow with this machine's browser, which brings the code to a port on 127.0.0.1.</summary>
internal sealed class BrowserFlow(Shell shell)
{
    private const string BrowserVariable = "BROWSER";

    private readonly TaskCompletionSource<Callback> reply = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? state;

    internal static bool HasBrowser(IReadOnlyDictionary<string, string> environment)
    {
        var hasScreen = !OperatingSystem.IsLinux() || IsSet("DISPLAY") || IsSet("WAYLAND_DISPLAY");
        return IsSet(BrowserVariable) || (hasScreen && !IsSet("SSH_CONNECTION"));

        bool IsSet(string name) => !string.IsNullOrEmpty(environment.GetValueOrDefault(name));
    }

    internal async Task<LoginResult> RunAsync(LoginSite site, string? user, CancellationToken stop)
    {
        ListenOptions? endpoint = null;
        await using var listener = await HttpHost.StartAsync(
            server => server.Listen(IPAddress.Loopback, 0, own => endpoint = own), ReceiveAsync, NullLoggerFactory.Instance, stop);
        var start = await site.StartAsync(new() { Port = endpoint!.IPEndPoint!.Port }, stop);
        state = start.State;
        await shell.Error.WriteLineAsync($"Log in with your browser, at {start.Url}");
        await OpenAsync(start.Url);
        var callback = await reply.Task.WaitAsync(stop);

        // A server could pass on the login of another cluster, and so get its code.
        if (callback.Host != site.Host)
            throw new CommandException($"{site.Host} has begun a login to another cluster, {callback.Host}, so it was not sent the code");
        if (callback.Error.Length > 0)
            throw new CommandException($"the provider has refused the login: {callback.Error}");
        return await site.FinishAsync(new() { Code = callback.Code, Verifier = start.Verifier, User = user }, stop);
    }

    /// <summary>Any program or page on this machine can call the port, so only the login's own state counts.</summary>
    private async Task ReceiveAsync(HttpContext http)
    {
        var query = http.Request.Query;
        var isOwn = state is not null && query["state"] == state;
        http.Response.StatusCode = isOwn ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest;
        http.Response.ContentType = "text/plain; charset=utf-8";
        await http.Response.WriteAsync(isOwn ? "Your terminal shows the result. You can close this tab.\n" : "This is another login.\n");
        await http.Response.CompleteAsync();
        if (isOwn)
            reply.TrySetResult(new(http.Request.Path.Value![1..], $"{query["code"]}", $"{query["error"]} {query["error_description"]}".Trim()));
    }

    private async Task OpenAsync(string url)
    {
        // The system would also open a file or a program that the server names.
        if (!url.StartsWith("https://", StringComparison.Ordinal))
            throw new CommandException("the provider's page has no address with https://");
        try
        {
            using var browser = Process.Start(shell.Environment.GetValueOrDefault(BrowserVariable) is [_, ..] program
                ? new ProcessStartInfo(shell.PathOf(program), [url])
                : new ProcessStartInfo(url) { UseShellExecute = true });
        }
        catch (Win32Exception failure)
        {
            await shell.Error.WriteLineAsync($"Open that address yourself. No browser could be started: {failure.Message}");
        }
    }

    /// <param name="Host">The dashboard that has passed it on.</param>
    private sealed record Callback(string Host, string Code, string Error);
}
