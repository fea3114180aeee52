using System.Net;
using System.Net.Sockets;
using System.Text;
using MimeKit;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Tests.Unit.Manager.Webhooks;

public sealed class MailTests
{
    private const string Addresses = "from=orch@example.com&to=ops@example.com";

    private static readonly WebhookReceiver Receiver = new() { Url = $"smtp://ann@mail.example?{Addresses}&secret=smtp" };

    private static readonly WebhookSender Sender = new(TimeProvider.System) { FindSecret = _ => "hunter2"u8.ToArray() };

    [Theory]
    [InlineData("x\r\nBcc: eve@example.com\r\n\r\ny", "x  Bcc: eve@example.com    y")]
    [InlineData("größe 数据 🙂", "größe 数据 🙂")]
    [InlineData("=?UTF-8?B?UmVzb2x2ZWQ=?=", "=\u200b?UTF-8?B?UmVzb2x2ZWQ=\u200b?=")]
    public void Users_text_stays_text_in_the_subject(string summary, string expected)
    {
        using var read = WriteAndRead(summary);
        Assert.Equal($"[prod] Warning: {expected}", read.Subject);
        Assert.Equal(("ops@example.com", 0), (Assert.Single(read.To.Mailboxes).Address, read.Bcc.Count));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("größe ")]
    public void A_long_subject_is_folded_and_loses_nothing(string word)
    {
        var summary = string.Concat(Enumerable.Repeat(word, 200)).Trim();
        using var read = WriteAndRead(summary);
        Assert.Equal($"[prod] Warning: {summary}", read.Subject);
    }

    [Fact]
    public void A_repeated_mail_has_the_same_id_and_date_and_its_body_has_the_advice()
    {
        using var read = WriteAndRead("node host2 is down");
        Assert.Equal(($"swarm-7.{Receiver.Id}@example.com", Scene.Start), (read.MessageId, read.Date));
        Assert.Equal("[prod] Warning: node host2 is down\n\nno heartbeat\norch node ls\n", read.TextBody!.ReplaceLineEndings("\n"));
    }

    [Fact]
    public void A_reply_is_shown_without_the_password_and_in_one_line() => Assert.Equal(
        "535 (hidden) (hidden)", Mail.Create(Receiver, Message(""), "hunter2\n"u8.ToArray()).Redact("535 hunter2\nAGFubgBodW50ZXIy"));

    [Fact]
    public async Task A_server_without_STARTTLS_gets_no_login_also_on_loopback()
    {
        var (status, commands) = await SendAsync("ann@", "&secret=smtp", "250 fine");
        Assert.Contains("STARTTLS", status.Error, StringComparison.Ordinal);
        Assert.Equal(["EHLO"], commands);
    }

    [Theory]
    [InlineData("250 queued as 17", "queued as 17", null)]
    [InlineData("451 try later", null, "it replies \"451 try later\"")]
    [InlineData("554 looks like spam", null, "it replies \"554 looks like spam\": ask the server's operator")]
    public async Task A_test_reports_the_reply_of_a_relay(string verdict, string? reply, string? error)
    {
        var (status, _) = await SendAsync("", "", verdict);
        Assert.Equal((reply, error, "ops@example.com"), (status.Reply, status.Error, status.MailTo));
    }

    [Theory]
    [InlineData(".", "554 5.7.1 rejected as spam", true)]
    [InlineData(".", "550 no", true)]
    [InlineData(".", "552 5.3.4 too big", true)]
    [InlineData("MAIL", "552 size exceeds the limit", true)]
    [InlineData(".", "451 4.3.0 try later", false)]
    [InlineData(".", "550 5.4.5 daily sending limit exceeded", false)]
    [InlineData(".", "552 5.2.2 mailbox full", false)]
    [InlineData("MAIL", "550 5.7.1 sender refused", false)]
    [InlineData("RCPT", "550 no such user", false)]
    [InlineData("DATA", "554 no valid recipients", false)]
    public async Task Only_a_permanent_refusal_of_the_mail_itself_drops_it(string command, string refusal, bool isDropped)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeAsync(listener, command, refusal);
        var failure = await Sender.SendOnceAsync(new() { Url = $"smtp://{listener.LocalEndpoint}?{Addresses}" }, Message(""), default);
        await serving;
        Assert.Contains(refusal, failure!.Reason, StringComparison.Ordinal);
        Assert.Equal(isDropped, failure.IsPermanent);
    }

    [Fact]
    public async Task The_words_of_a_relay_that_refuses_the_greeting_and_hangs_up_arrive_as_text()
    {
        var (status, _) = await SendAsync("", "", "421-4.7.0 \u001b[2Jno\u202e\r\n421 4.7.0 closing", "EHLO");
        Assert.Equal(
            "it replies \"421-4.7.0  [2Jno\\u202e 421 4.7.0 closing\", and takes no mail: ask the server's operator", status.Error);
    }

    [Theory]
    [InlineData("node1.shop.example", "192.0.2.1", "node1.shop.example")]
    [InlineData("host1", "192.0.2.1", "192.0.2.1")]
    [InlineData("localhost.localdomain", "2001:db8::1", "2001:db8::1")]
    [InlineData("my host.example", "fe80::1%2", "fe80::1")]
    public void The_greeting_has_a_qualified_name_or_an_address(string hostName, string own, string expected) =>
        Assert.Equal(expected, MailSender.ChooseGreeting(hostName, IPAddress.Parse(own)));

    private static WebhookMessage Message(string summary) => new("swarm-7", "swarm", "prod", new(7, Scene.Start)
    {
        Firing = [new() { Summary = summary, Reason = "no heartbeat", Command = "orch node ls" }],
    });

    private static MimeMessage WriteAndRead(string summary)
    {
        using var message = MailSender.Build(Mail.Create(Receiver, Message(summary), null));
        using var wire = new MemoryStream();
        message.WriteTo(wire);
        var headers = Encoding.UTF8.GetString(wire.ToArray()).ReplaceLineEndings("\n").Split("\n\n")[0].Split('\n');
        Assert.All(headers, line => Assert.True(Ascii.IsValid(line) && line.Length <= 998, line)); // the limit of RFC 5322
        wire.Position = 0;
        return MimeMessage.Load(wire);
    }

    /// <summary>Sends to a server that offers a login but no TLS, and returns the verbs that it has received.</summary>
    private static async Task<(ReceiverStatus Status, List<string> Commands)> SendAsync(
        string user, string secret, string verdict, string command = ".")
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeAsync(listener, command, verdict);
        var receiver = new WebhookReceiver { Url = $"smtp://{user}{listener.LocalEndpoint}?{Addresses}{secret}" };
        var status = await Sender.TestAsync(receiver, Message(""), TestContext.Current.CancellationToken);
        return (status, await serving);
    }

    /// <summary>Replies to one command with the verdict, and hangs up after a 421.</summary>
    private static async Task<List<string>> ServeAsync(TcpListener listener, string command, string verdict)
    {
        using var client = await listener.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        var (commands, isData) = (new List<string>(), false);
        await ReplyAsync("220 ready");
        while (await reader.ReadLineAsync() is { } line)
        {
            if (isData && line != ".")
                continue;
            commands.Add(line.Split(' ')[0]);
            var reply = commands[^1] == command ? verdict : commands[^1] switch
            {
                "EHLO" => "250-relay\r\n250 AUTH PLAIN", "DATA" => "354 go on", "QUIT" => "221 bye", _ => "250 ok",
            };
            isData = reply == "354 go on";
            await ReplyAsync(reply);
            if (reply.StartsWith("421", StringComparison.Ordinal))
                break;
        }

        return commands;

        ValueTask ReplyAsync(string text) => client.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"{text}\r\n"));
    }
}
