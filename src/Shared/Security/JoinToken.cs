using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Security;

/// <summary>
/// The token with which a host joins: <c>SWMTKN-1-DIGEST-SECRET</c>, in Swarm's form. The digest identifies the cluster's root certificate,
/// so that the host can verify the manager. The secret belongs to the cluster; there is one for workers and one for managers.
/// </summary>
/// <param name="RootDigest">SHA-256 of the root certificate (DER) as 50 digits of base 36.</param>
/// <param name="Secret">25 digits of base 36.</param>
public sealed record JoinToken(string RootDigest, string Secret)
{
    private const string Prefix = "SWMTKN-1-";
    private const string Base36 = "0123456789abcdefghijklmnopqrstuvwxyz";

    /// <summary>36^50 is the first power above 2^256.</summary>
    private const int DigestLength = 50;

    public static JoinToken Create(X509Certificate2 root, string secret) => new(Digest(root), secret);

    /// <summary>The digest of a root certificate, in the form of the token.</summary>
    public static string Digest(X509Certificate2 root)
    {
        var number = new BigInteger(SHA256.HashData(root.RawDataMemory.Span), isUnsigned: true, isBigEndian: true);
        Span<char> text = stackalloc char[DigestLength];
        for (var i = DigestLength - 1; i >= 0; i--)
        {
            number = BigInteger.DivRem(number, 36, out var digit);
            text[i] = Base36[(int)digit];
        }

        return new string(text);
    }

    /// <summary>Makes a new secret from at least 17 random bytes.</summary>
    public static string NewSecret(ReadOnlySpan<byte> random) => IdText.Cluster(random);

    public static bool TryParse(string text, [NotNullWhen(true)] out JoinToken? token)
    {
        token = null;
        var parts = text.Trim().Split('-');
        if (parts is not ["SWMTKN", "1", var digest, var secret]
            || digest.Length != DigestLength || secret.Length != IdText.ClusterLength || !(digest + secret).All(Base36.Contains))
            return false;
        token = new(digest, secret);
        return true;
    }

    /// <exception cref="FormatException">The text is not a token. The message shows the form.</exception>
    public static JoinToken Parse(string text) => TryParse(text, out var token)
        ? token
        : throw new FormatException(
            $"invalid join token: expected the form {Prefix}DIGEST-SECRET, as \"orch swarm join-token worker\" prints it on a manager");

    /// <summary>Compares in constant time.</summary>
    public bool HasSecret(string secret) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(Secret), Encoding.UTF8.GetBytes(secret));

    /// <summary>The whole token, with its secret.</summary>
    public string Reveal() => $"{Prefix}{RootDigest}-{Secret}";

    /// <summary>Without its secret.</summary>
    public override string ToString() => $"{Prefix}{RootDigest}-…";
}
