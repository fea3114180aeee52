using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Webhooks;

/// <summary>Hands one mail to a server. Only this file uses MailKit.</summary>
internal static class MailSender
{
    internal static MimeMessage Build(Mail mail)
    {
        var message = new MimeMessage
        {
            MessageId = mail.Id, Date = mail.Date, Subject = mail.Subject, Body = new TextPart("plain") { Text = mail.Body },
        };
        message.From.Add(new MailboxAddress("", mail.Url.From));
        message.To.Add(new MailboxAddress("", mail.Url.To));
        message.Headers.Add("Auto-Submitted", "auto-generated"); // RFC 3834: no out-of-office replies
        return message;
    }

    /// <summary>Returns the server's reply to the mail.</summary>
    /// <exception cref="MailException">The server has not taken the mail.</exception>
    internal static async Task<string> SendAsync(Mail mail, CancellationToken stop)
    {
        var url = mail.Url;
        string? distrust = null;

        // As for webhooks, no revocation list is asked for.
        using var client = new SmtpClient { CheckCertificateRevocation = false };
        client.ServerCertificateValidationCallback = (_, _, chain, errors) => (distrust = Explain(url, chain, errors)) is null;
        try
        {
            await client.ConnectAsync(url.Host, url.Port, url.Security switch
            {
                MailSecurity.Tls => SecureSocketOptions.SslOnConnect,
                MailSecurity.None => SecureSocketOptions.None,
                _ => SecureSocketOptions.StartTls,
            }, stop);
            if (url.User is { } user)
                await client.AuthenticateAsync(ChooseLogin(client.AuthenticationMechanisms, user, mail.Password!), stop);
            using var message = Build(mail);
            var reply = await client.SendAsync(message, stop);
            await client.DisconnectAsync(quit: true, stop);
            return mail.Redact(reply);
        }
        catch (Exception failure) when (failure is SslHandshakeException or NotSupportedException or AuthenticationException
            or ServiceNotAuthenticatedException or CommandException or ProtocolException or SocketException or IOException)
        {
            stop.ThrowIfCancellationRequested();
            var cause = failure is SslHandshakeException ? failure.GetBaseException() : failure;
            throw new MailException(distrust ?? Explain(url, failure, mail.Redact(cause.Message)));
        }
    }

    /// <summary>Every provider has one of these two. MailKit's own choice would bring all of its mechanisms into the binary.</summary>
    private static SaslMechanism ChooseLogin(HashSet<string> offered, string user, string password)
    {
        if (offered.Contains("PLAIN"))
            return new SaslMechanismPlain(user, password);
        return offered.Contains("LOGIN")
            ? new SaslMechanismLogin(user, password)
            : throw new MailException("it offers no login with a password: check the port, or remove the user and secret= from --notify");
    }

    private static string? Explain(MailUrl url, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return $"its certificate is not for {url.Host}: give --notify the name that the certificate has";
        var reason = chain?.ChainStatus is [var first, ..] ? $" ({first.StatusInformation.Trim()})" : "";
        return errors == SslPolicyErrors.None
            ? null
            : $"its certificate is not trusted{reason}: renew it, or add its CA to the certificate authorities of every manager";
    }

    /// <param name="detail">The words of the server or of the system.</param>
    private static string Explain(MailUrl url, Exception failure, string detail) => failure switch
    {
        SslHandshakeException =>
            $"the TLS handshake has failed ({detail}): smtps:// is for port 465, and smtp:// for a port with STARTTLS, such as 587",
        NotSupportedException => $"it lacks an extension ({detail}): use its port 587 with smtp://, or 465 with smtps://. "
            + "Without TLS, mail goes only to a relay on each manager itself, with smtp://localhost and no user",
        AuthenticationException => $"it refuses the login ({detail}): check the user in --notify, "
            + $"or replace the password with \"orch secret update {url.Secret} -\"",
        ServiceNotAuthenticatedException => $"it demands a login ({detail}): add a user and secret= to --notify",
        SmtpCommandException refusal =>
            FormattableString.Invariant($"it replies \"{(int)refusal.StatusCode} {detail}\"{Advise(url, refusal)}"),
        _ => $"it cannot be reached ({detail}): check its name and port, which some hosting providers block",
    };

    private static string Advise(MailUrl url, SmtpCommandException refusal) => refusal.ErrorCode switch
    {
        _ when (int)refusal.StatusCode < 500 => "",
        SmtpErrorCode.SenderNotAccepted => $": check from={url.From} in --notify",
        SmtpErrorCode.RecipientNotAccepted => $": check to={url.To} and the login in --notify",
        _ => ": ask the server's operator",
    };
}
