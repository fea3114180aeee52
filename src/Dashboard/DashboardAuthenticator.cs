using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Dashboard;

/// <summary>
/// Authenticates the dashboard's users. A one-time key is exchanged for a session cookie of the browser that presents it. Keys and cookies
/// are valid as long as the command runs.
/// </summary>
/// <param name="sessionKey">With a key, a cookie holds its session, so that another manager can go on with it.</param>
internal sealed class DashboardAuthenticator(
    string? password, TimeProvider time, Func<byte[]>? sessionKey = null, SharedLogouts? logouts = null)
{
    internal static readonly TimeSpan SealedSessionTime = TimeSpan.FromHours(12);
    internal static readonly TimeSpan LogoutCheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock guard = new();

    private readonly Dictionary<string, BrowserSession> sessions = new(StringComparer.Ordinal);
    private readonly byte[]? expected = password is null ? null : Digest(password);
    private readonly LoginThrottle throttle = new(time);
    private readonly byte[] ownKey = RandomNumberGenerator.GetBytes(32);
    private string? key;

    /// <summary>The key with which a page encrypts this user's drafts. It outlasts the session, and no browser stores it.</summary>
    internal byte[] DeriveDraftKey(string user) =>
        HMACSHA256.HashData(sessionKey?.Invoke() ?? ownKey, Encoding.UTF8.GetBytes($"drafts of {user}"));

    /// <summary>A new one-time key. The previous key becomes invalid.</summary>
    internal string NewKey()
    {
        lock (guard)
            return key = Secret();
    }

    /// <summary>The browser's new cookie; null if the key is wrong or was used before.</summary>
    internal string? Redeem(string given)
    {
        lock (guard)
        {
            if (key is null || !CryptographicOperations.FixedTimeEquals(Digest(given), Digest(key)))
                return null;
            key = null;
            return CreateSession();
        }
    }

    /// <summary>The browser's new cookie.</summary>
    /// <param name="from">The browser's address.</param>
    /// <exception cref="ApiException">The password is wrong, or comes too soon after a wrong one.</exception>
    internal string LogIn(string given, IPAddress? from)
    {
        lock (guard)
        {
            if (throttle.RemainingDelay(from) is { Ticks: > 0 } wait)
                throw new ApiException(StatusCodes.Status429TooManyRequests, $"A login from your address has failed. {RetryMessage(wait)}");
            if (expected is not null && CryptographicOperations.FixedTimeEquals(Digest(given), expected))
                return CreateSession();
            throw new ApiException(StatusCodes.Status403Forbidden, $"Incorrect password. {RetryMessage(throttle.RecordFailure(from))}");
        }
    }

    /// <summary>The new cookie of a browser whose token the daemon has accepted.</summary>
    internal string LogInUser(string token)
    {
        if (sessionKey is not null)
            return new SealedToken(token, time.GetUtcNow() + SealedSessionTime).Seal(sessionKey());
        lock (guard)
            return CreateSession(token);
    }

    internal BrowserSession? FindSession(string? cookie)
    {
        lock (guard)
        {
            var session = sessions.GetValueOrDefault(cookie ?? "") ?? OpenSealed(cookie ?? "");
            return session is { End.Task.IsCompleted: false } && !(session.Sealed?.Until <= time.GetUtcNow()) ? session : null;
        }
    }

    /// <summary>As <see cref="FindSession"/>, but a logout at another manager counts too.</summary>
    internal async Task<BrowserSession?> ConfirmSessionAsync(string? cookie, CancellationToken stop) =>
        FindSession(cookie) is { } session && !await IsLoggedOutAsync(session, stop) ? session : null;

    /// <summary>Waits for the end of a call. Returns false if its session ends first, or can no longer be confirmed.</summary>
    internal async Task<bool> LastsAsync(BrowserSession session, Task call)
    {
        Task first = Task.WhenAny(call, session.End.Task);
        var interval = logouts is null ? Timeout.InfiniteTimeSpan : LogoutCheckInterval;
        while (true)
        {
            await first.WaitAsync(interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                if (first.IsCompleted || await IsLoggedOutAsync(session, CancellationToken.None))
                    return call.IsCompleted;
            }
            catch (ApiException)
            {
                return call.IsCompleted; // the browser's next call gets the reason
            }
        }
    }

    /// <summary>The cluster comes first, so that a logout that has failed can be repeated.</summary>
    internal async Task EndSessionAsync(string cookie, CancellationToken stop)
    {
        if (logouts is not null && FindSession(cookie) is { Token: { } token, Sealed: { } shared })
            await logouts.AddAsync(token, shared, stop);
        lock (guard)
        {
            // A sealed session is kept until it expires, so that its cookie does not open it again.
            FindSession(cookie)?.End.SetResult();
            if (sessionKey is null)
                sessions.Remove(cookie);
        }
    }

    private async Task<bool> IsLoggedOutAsync(BrowserSession session, CancellationToken stop) =>
        logouts is not null && session is { Token: { } token, Sealed: { } shared } && await logouts.ContainsAsync(token, shared, stop);

    private BrowserSession? OpenSealed(string cookie)
    {
        if (sessionKey is null || SealedToken.Open(cookie, sessionKey()) is not { } opened)
            return null;
        foreach (var (expired, _) in sessions.Where(known => known.Value.Sealed?.Until <= time.GetUtcNow()).ToList())
            sessions.Remove(expired);
        return sessions[cookie] = new(opened.Token) { Sealed = new(Convert.ToHexStringLower(Digest(cookie).AsSpan(0, 16)), opened.Until) };
    }

    private string CreateSession(string? token = null)
    {
        var cookie = Secret();
        sessions.Add(cookie, new(token));
        return cookie;
    }

    private static string RetryMessage(TimeSpan wait) =>
        (int)Math.Ceiling(wait.TotalSeconds) is > 1 and var seconds ? $"Try again in {seconds} seconds." : "Try again in a second.";

    private static string Secret() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(24));

    private static byte[] Digest(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
