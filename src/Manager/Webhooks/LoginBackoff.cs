using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Webhooks;

/// <summary>Keeps a refused password from a mail server for a while, because servers ban a client after a few failed logins.</summary>
internal sealed class LoginBackoff(TimeProvider time)
{
    /// <summary>fail2ban's default is a ban after five failures in ten minutes.</summary>
    private static readonly Backoff Delays = new() { First = TimeSpan.FromMinutes(5), Max = TimeSpan.FromMinutes(30) };

    private (string? Password, string Reason, long At, int Count)? refused;

    /// <summary>Calls <paramref name="send"/> unless the mail's password has to wait. Another password is tried at once.</summary>
    /// <exception cref="MailException">The failure of this attempt, or the last refusal.</exception>
    internal async Task<string> SendAsync(Mail mail, Func<Task<string>> send)
    {
        var earlier = refused?.Password == mail.Password ? refused : null;
        if (earlier is { } last && time.GetElapsedTime(last.At) < Delays.Delay(last.Count, 0))
            throw new MailException(last.Reason, MailFault.Login);
        try
        {
            return await send();
        }
        catch (MailException failure) when (failure.Fault == MailFault.Login)
        {
            refused = (mail.Password, failure.Message, time.GetTimestamp(), (earlier?.Count ?? 0) + 1);
            throw;
        }
    }
}
