using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Oidc;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Tests.Unit.Cli.Commands.Oidc;

public sealed class BrowserFlowTests
{
    private readonly TaskCompletionSource<int> port = new();
    private readonly List<string> codes = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null, true)]
    [InlineData("production.example", false)]
    public async Task Only_the_dashboard_that_has_passed_the_code_on_gets_it(string? other, bool isSent)
    {
        ListenOptions? endpoint = null;
        await using var dashboard = await HttpHost.StartAsync(
            server => server.Listen(IPAddress.Loopback, 0, own => endpoint = own), CreateRouter().DispatchAsync,
            NullLoggerFactory.Instance, Stop);
        var messages = new Pipe();
        await using var error = new StreamWriter(messages.Writer.AsStream()) { AutoFlush = true };
        var shell = new Shell
        {
            Out = new(TextWriter.Null), Error = new(error), OpenInput = () => Stream.Null, RawOut = Stream.Null,
            RawError = Stream.Null, Environment = new Dictionary<string, string> { ["BROWSER"] = "/bin/true" }, Folder = "/",
            Time = TimeProvider.System,
        };
        using var site = new LoginSite(new($"http://{endpoint!.IPEndPoint}/"), null, shell);
        using var browser = new HttpClient(HttpHandlers.Create(null));

        var login = new BrowserFlow(shell).RunAsync(site, null, Stop);
        var callback = $"http://127.0.0.1:{await port.Task}/{Uri.EscapeDataString(other ?? site.Host)}";
        await messages.Reader.ReadAsync(Stop); // the provider's address
        await Assert.ThrowsAsync<HttpRequestException>(() => browser.GetStringAsync($"{callback}?state=forged&code=forged", Stop));
        await browser.GetStringAsync($"{callback}?state=own&code=real", Stop);

        Assert.Equal(isSent, await Record.ExceptionAsync(() => login) is null);
        Assert.Equal(isSent ? ["real"] : [], codes);
    }

    private ApiRouter CreateRouter()
    {
        var router = new ApiRouter("1", TimeProvider.System, NullLogger<ApiRouter>.Instance);
        router.Map("POST", "/oidc/start", Permission.Basic, async request =>
        {
            port.SetResult((await request.StrictBodyAsync<LoginRequest>()).Port!.Value);
            await request.ReplyAsync(new LoginStart { Url = "https://id.example/", Verifier = "verifier", State = "own" });
        });
        router.Map("POST", "/oidc/credentials", Permission.Basic, async request =>
        {
            codes.Add((await request.StrictBodyAsync<LoginGrant>()).Code);
            await request.ReplyAsync(new LoginResult { User = "ann" });
        });
        return router;
    }
}
