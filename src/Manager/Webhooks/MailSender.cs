using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Webhooks;

/// <summary>Hands one mail to a server. Only this file and <see cref="RefusalRecorder"/> use MailKit.</summary>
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
        using var replies = new RefusalRecorder();

        // As for webhooks, no revocation list is asked for.
        using var client = new SmtpClient(replies) { CheckCertificateRevocation = false };
        client.ServerCertificateValidationCallback = (_, _, chain, errors) => (distrust = Explain(url, chain, errors)) is null;
        try
        {
            using var socket = await TcpDialer.ConnectAsync(url.Host, url.Port, stop);
            client.LocalDomain = ChooseGreeting(Dns.GetHostName(), ((IPEndPoint)socket.LocalEndPoint!).Address);
            await client.ConnectAsync(socket, url.Host, url.Port, url.Security switch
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
            var reason = HidesReply(failure) && replies.Refusals is [_, ..] refusal
                ? $"it replies \"{mail.Redact(refusal)}\", and takes no mail: ask the server's operator"
                : Explain(url, failure, mail.Redact(cause.Message));
            throw new MailException(distrust ?? reason, FindFault(failure));
        }
    }

    /// <summary>
    /// The argument of EHLO is a fully qualified name, or else the client's address (RFC 5321, 4.1.4). MailKit adds the brackets.
    /// </summary>
    internal static string ChooseGreeting(string hostName, IPAddress own)
    {
        var name = HostNames.Normalize(hostName) ?? "";
        return name.Split('.') is [not "localhost", _, ..] ? name : new IPAddress(own.GetAddressBytes()).ToString(); // without a scope
    }

    /// <summary>MailKit answers a refused EHLO with HELO, and then reports only the closed connection or the lack of STARTTLS.</summary>
    private static bool HidesReply(Exception failure) => failure is ProtocolException or IOException or NotSupportedException;

    /// <summary>
    /// Only the size and the data differ between a receiver's mails, so only a permanent refusal of those is the mail's fault
    /// (RFC 5321, 4.2.5; RFC 1870). Some servers report an address or a quota that late, and their enhanced status code shows it.
    /// </summary>
    private static MailFault FindFault(Exception failure) => failure switch
    {
        AuthenticationException => MailFault.Login,
        SmtpCommandException refusal when IsAboutReceiver(refusal.Message) => MailFault.Receiver,
        SmtpCommandException { ErrorCode: SmtpErrorCode.MessageNotAccepted, StatusCode: >= (SmtpStatusCode)500 } => MailFault.Message,
        SmtpCommandException { ErrorCode: SmtpErrorCode.SenderNotAccepted, StatusCode: (SmtpStatusCode)552 } => MailFault.Message,
        _ => MailFault.Receiver,
    };

    /// <summary>RFC 3463: an address, a disabled or full mailbox, a full system, or the network, which includes sending limits.</summary>
    private static bool IsAboutReceiver(string reply) =>
        reply.Split(' ')[0].Split('.') is ["5", "1" or "4", _] or ["5", "2", "1" or "2"] or ["5", "3", "1"];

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
