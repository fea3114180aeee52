using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class MailUrlTests
{
    private const string Addresses = "from=orch@example.com&to=ops+prod@example.com";

    [Theory]
    [InlineData("smtp://mail.example", "mail.example", 587, MailSecurity.StartTls)]
    [InlineData("smtp://10.0.0.1:25/", "10.0.0.1", 25, MailSecurity.StartTls)]
    [InlineData("smtp://localhost.example", "localhost.example", 587, MailSecurity.StartTls)]
    [InlineData("smtps://mail.example", "mail.example", 465, MailSecurity.Tls)]
    [InlineData("smtps://localhost", "localhost", 465, MailSecurity.Tls)]
    [InlineData("smtp://localhost", "localhost", 25, MailSecurity.None)]
    [InlineData("smtp://[::1]:2525", "::1", 2525, MailSecurity.None)]
    [InlineData("smtp://ann@127.0.0.1", "127.0.0.1", 587, MailSecurity.StartTls)]
    public void Only_a_relay_on_loopback_without_a_login_goes_without_TLS(string server, string host, int port, MailSecurity security)
    {
        var url = MailUrl.Find($"{server}?{Addresses}{(server.Contains('@') ? "&secret=smtp" : "")}")!;
        Assert.Equal((host, port, security, "ops+prod@example.com"), (url.Host, url.Port, url.Security, url.To));
    }

    [Theory]
    [InlineData("ann@example.com")]
    [InlineData("ann%40example.com")]
    public void A_user_may_be_an_address_and_is_not_part_of_the_shown_host(string user)
    {
        var receiver = new WebhookReceiver { Url = $"smtp://{user}@mail.example:2525?{Addresses}&secret=smtp" };
        Assert.Equal(("ann@example.com", "smtp", "mail.example:2525"), (receiver.Mail!.User, receiver.Mail.Secret, receiver.Host));
    }

    [Theory]
    [InlineData($"smtp://ann:hunter2@mail.example?{Addresses}", "a password does not belong in the URL")]
    [InlineData($"smtp://mail.example?{Addresses}&password=hunter2", "only the parameters from, to and secret")]
    [InlineData($"smtp://ann@mail.example?{Addresses}", "a login needs a password")]
    [InlineData($"smtp://mail.example?{Addresses}&secret=hunter2", "a login needs its user")]
    [InlineData($"smtp://a%0D%0Ab@mail.example?{Addresses}&secret=x", "control character")]
    [InlineData($"smtp://?{Addresses}", "expected the mail server's name")]
    [InlineData($"smtp://mail.example/hunter2?{Addresses}", "expected the mail server's name")]
    [InlineData("smtp://mail.example?from=orch@example.com", "to= is missing. Put the URL in quotes")]
    [InlineData("smtp://mail.example?from=orch&to=ops@example.com", "from= needs an address")]
    [InlineData("smtp://mail.example?from=a@b&to=ops@example.com%0D%0ABcc:x", "to= needs an address")]
    [InlineData("smtp://mail.example?from=a@b&to=jörg@example.com", "to= needs an address")]
    [InlineData("smtp://mail.example?from=a@b&to=ops..x@example.com", "to= needs an address")]
    [InlineData("mailto:ops@example.com", "smtp:// or smtps:// URL")]
    public void A_wrong_URL_is_refused_without_its_password(string url, string expected)
    {
        var problem = NotificationValidation.CheckReceiver(url);
        Assert.Contains(expected, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problem, StringComparison.Ordinal);
    }
}
