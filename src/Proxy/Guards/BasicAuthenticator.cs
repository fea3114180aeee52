using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Proxy.Guards;

internal enum LoginResult
{
    Accepted,
    Refused,

    /// <summary>Too many passwords wait for their check.</summary>
    Busy,
}

/// <summary>
/// Checks the credentials of basic authentication. Password hashes are slow by design, so results are cached, one hash is computed at a
/// time, and a wrong password is followed by a pause as long as its check: guessing takes at most half of one CPU.
/// </summary>
internal sealed class BasicAuthenticator(TimeProvider time)
{
    internal const int MaxCredentialBytes = 512;
    internal const int MaxWaiting = 256;
    internal const int MaxWaitingForRoute = 32;
    internal const int MaxWaitingForClient = 8;

    private const int CacheSize = 8_192;
    private const string Scheme = "Basic ";

    private readonly Lock guard = new();
    private readonly RecentTable<Guid, Task<bool>> results = new(CacheSize);
    private readonly Dictionary<ulong, int> waitingByClient = [];

    /// <summary>The cache's keys are hashes with this key, so the memory of the process holds no password.</summary>
    private readonly Lazy<byte[]> secret = new(() => RandomNumberGenerator.GetBytes(32));

    private Task queue = Task.CompletedTask;
    private int waiting;

    /// <summary>The number of hashes that were computed.</summary>
    internal int Computed { get; private set; }

    internal async ValueTask<LoginResult> CheckAsync(BasicUsers users, string? authorization, IPAddress client)
    {
        if (Decode(authorization) is not { } credentials || Array.IndexOf(credentials, (byte)':') is not (>= 0 and var colon))
            return LoginResult.Refused;
        var own = users.FindHash(Encoding.UTF8.GetString(credentials, 0, colon));
        if ((own ?? users.Decoy) is not { } hash)
            return LoginResult.Refused;
        if (!TryFindOrEnqueue(users, hash, credentials, AddressRanges.ClientKey(client), out var check))
            return LoginResult.Busy;
        return await check && own is not null ? LoginResult.Accepted : LoginResult.Refused;
    }

    /// <summary>The name that the client has sent, for the access log.</summary>
    internal static string? FindUser(string? authorization) =>
        Decode(authorization) is { } credentials && Array.IndexOf(credentials, (byte)':') is >= 0 and var colon
            ? Encoding.Latin1.GetString(credentials, 0, colon)
            : null;

    private static byte[]? Decode(string? authorization)
    {
        Span<byte> bytes = stackalloc byte[MaxCredentialBytes];
        return authorization is not null && authorization.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64Chars(authorization.AsSpan(Scheme.Length), bytes, out var length)
                ? bytes[..length].ToArray()
                : null;
    }

    private bool TryFindOrEnqueue(
        BasicUsers users, string hash, byte[] credentials, ulong client, [MaybeNullWhen(false)] out Task<bool> check)
    {
        byte[] subject = [.. Encoding.ASCII.GetBytes(hash), .. credentials];
        var key = MemoryMarshal.Read<Guid>(HMACSHA256.HashData(secret.Value, subject));
        lock (guard)
        {
            if (!results.TryGet(key, out check))
            {
                if (waiting >= MaxWaiting || users.Waiting >= MaxWaitingForRoute
                    || waitingByClient.GetValueOrDefault(client) >= MaxWaitingForClient)
                    return false;
                Count(users, client, 1);
                var password = credentials[(Array.IndexOf(credentials, (byte)':') + 1)..];
                queue = check = VerifyAsync(queue, hash, password, () => Count(users, client, -1));
            }

            results.Set(key, check);
            return true;
        }
    }

    private async Task<bool> VerifyAsync(Task previous, string hash, byte[] password, Action leave)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The caller's thread polls sockets, so the hash is computed on another one.
        await Task.Yield();
        try
        {
            var began = time.GetTimestamp();
            Computed++;
            if (PasswordHashes.Verify(hash, password))
                return true;
            await Task.Delay(time.GetElapsedTime(began), time);
            return false;
        }
        finally
        {
            leave();
        }
    }

    private void Count(BasicUsers users, ulong client, int change)
    {
        lock (guard)
        {
            waiting += change;
            users.Waiting += change;
            if ((waitingByClient[client] = waitingByClient.GetValueOrDefault(client) + change) == 0)
                waitingByClient.Remove(client);
        }
    }
}
