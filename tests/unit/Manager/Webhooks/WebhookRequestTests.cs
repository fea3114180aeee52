using System.Text;
using System.Text.Json;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Webhooks;

public sealed class WebhookRequestTests
{
    private const string Hostile = "<!channel> @everyone *b* [x](https://evil.example) &\r\nX-Click: y\u202e\u001b[2J é";

    private static readonly Alert Down = AlertText.From(
        ProblemTypes.TaskFailed.On(new("service", "1", "web"), ("error", Hostile), ("down", true))
            with { Severity = ProblemSeverity.Critical },
        Scene.Start) with { Command = null };

    [Fact]
    public async Task Plain_JSON_has_the_documented_members()
    {
        var ended = Down with { Reason = "exit 1", Until = Scene.Start.AddMinutes(5) };

        Assert.Equal(
            """
            {"id":"swarm-7","time":"2026-01-01T00:00:00Z","cluster":"prod","clusterId":"swarm",
            "title":"[prod] Resolved: service web is down","test":false,"alerts":[{"key":"service/1/tasks","status":"resolved",
            "severity":"critical","kind":"service","name":"web","summary":"service web is down","reason":"exit 1",
            "code":"TaskFailed","advice":null,"command":null,"since":"2026-01-01T00:00:00Z","until":"2026-01-01T00:05:00Z"}],"omitted":0}
            """.ReplaceLineEndings(""),
            await BodyAsync(WebhookFormat.Json, new("swarm-7", "swarm", "prod", new(7, Scene.Start) { Resolved = [ended] })));
    }

    [Fact]
    public async Task Slack_gets_no_mention_link_or_markup()
    {
        using var json = JsonDocument.Parse(await BodyAsync(WebhookFormat.Slack, Message(Down)));

        Assert.Equal(
            "[prod] Critical: service web is down\n"
            + "&lt;!channel&gt; @\u200beveryone *b* [x]\u200b(https://evil.example) &amp;  X-Click: y  [2J é",
            json.RootElement.GetProperty("text").GetString());
        Assert.False(json.RootElement.GetProperty("mrkdwn").GetBoolean());
    }

    [Fact]
    public async Task Discord_gets_no_mention_link_or_markup()
    {
        using var json = JsonDocument.Parse(await BodyAsync(WebhookFormat.Discord, Message(Down)));

        Assert.EndsWith(
            @"\<!channel\> \@everyone \*b\* \[x\](https://evil.example) &  X-Click: y  \[2J é",
            json.RootElement.GetProperty("content").GetString(), StringComparison.Ordinal);
        Assert.Equal("""{"parse":[]}""", json.RootElement.GetProperty("allowed_mentions").GetRawText());
    }

    [Fact]
    public void A_title_for_ntfy_is_encoded_and_the_login_of_a_URL_becomes_a_header()
    {
        var receiver = new WebhookReceiver { Url = "https://ann:p%40ss@ntfy.example:8443/ops?x=%2F", Format = WebhookFormat.Ntfy };
        using var request = WebhookRequests.Build(receiver, Message(Down with { Summary = "größe" }));

        Assert.Equal("https://ntfy.example:8443/ops?x=%2F", request.RequestUri!.AbsoluteUri);
        Assert.Equal($"Basic {Base64("ann:p@ss")}", request.Headers.Authorization!.ToString());
        Assert.Equal([$"=?UTF-8?B?{Base64("[prod] Critical: größe")}?="], request.Headers.GetValues("X-Title"));
        Assert.Equal(["high"], request.Headers.GetValues("X-Priority"));
        Assert.Equal("ntfy.example:8443", receiver.ToString());
    }

    [Theory]
    [InlineData(WebhookFormat.Discord, "content", 2000)]
    [InlineData(WebhookFormat.Slack, "text", 4000)]
    [InlineData(WebhookFormat.Ntfy, null, 4096)]
    public async Task A_large_notification_fits_the_receivers_limit_and_counts_the_rest(WebhookFormat format, string? member, int limit)
    {
        var alerts = Enumerable.Repeat(Down with { Reason = new('<', 400) }, 50).ToList();
        var text = await BodyAsync(format, new("id", "swarm", "prod", new(7, Scene.Start) { Firing = alerts, MoreFiring = 950 }));
        if (member is not null)
        {
            using var json = JsonDocument.Parse(text);
            text = json.RootElement.GetProperty(member).GetString()!;
        }

        var shown = text.Split('\n').Count(line => line.StartsWith("Critical: ", StringComparison.Ordinal));
        Assert.InRange(Encoding.UTF8.GetByteCount(text), 400, limit);
        Assert.EndsWith($"and {1000 - shown} more: see orch alert ls", text, StringComparison.Ordinal);
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static WebhookMessage Message(Alert alert) => new("id", "swarm", "prod", new(7, Scene.Start) { Firing = [alert] });

    private static async Task<string> BodyAsync(WebhookFormat format, WebhookMessage message)
    {
        using var request = WebhookRequests.Build(new() { Url = "https://receiver.example/key", Format = format }, message);
        return await request.Content!.ReadAsStringAsync(TestContext.Current.CancellationToken);
    }
}
