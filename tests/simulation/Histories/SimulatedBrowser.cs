using System.IO.Pipelines;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>Pastes a stack file into the real <c>orch dashboard</c>.</summary>
internal static class SimulatedBrowser
{
    /// <summary>It consents to every loss, like a script that deploys an unprotected stack.</summary>
    internal static async Task<ShellResult> PasteAsync(SimulatedDaemon daemon, string text)
    {
        var printed = new Pipe();
        using var stop = new CancellationTokenSource();
        var dashboard = Task.Run(async () =>
        {
            await using var output = new StreamWriter(printed.Writer.AsStream()) { AutoFlush = true };
            await daemon.ServeAsync(["dashboard"], output, stop.Token);
        });
        try
        {
            var link = await ReadLinkAsync(printed.Reader);
            using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            browser.DefaultRequestHeaders.Add("Origin", link.GetLeftPart(UriPartial.Authority));
            await browser.GetByteArrayAsync(link);
            browser.DefaultRequestHeaders.Add("Sec-Fetch-Site", "same-origin");
            for (var query = "?"; ;)
            {
                using var body = new ByteArrayContent(ModelJson.Write(new PastedStack { Text = text }));
                using var response = await browser.PutAsync(new Uri(link, $"/own/stacks/app{query}"), body);
                var reply = await response.Content.ReadAsStringAsync();
                var losses = Regex.Matches(reply, "(?<=\"Item\":\")[^\"]+").Select(loss => $"accept={Uri.EscapeDataString(loss.Value)}&");
                if (response.IsSuccessStatusCode || query != "?" || !losses.Any())
                    return new("paste", response.IsSuccessStatusCode ? 0 : 1, "", $"{reply}\n");
                query += string.Concat(losses);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(dashboard);
        }
    }

    private static async Task<Uri> ReadLinkAsync(PipeReader printed)
    {
        using var reader = new StreamReader(printed.AsStream(leaveOpen: true));
        var text = "";
        while (await reader.ReadLineAsync() is { } line)
        {
            if (Regex.Match(text += $"{line}\n", @"http://\S+") is { Success: true } link)
                return new(link.Value);
        }

        throw new InvalidOperationException($"the dashboard has ended without a link: {text}");
    }
}
