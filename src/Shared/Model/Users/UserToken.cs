using System.Security.Cryptography;

namespace Orchestrator.Shared.Model.Users;

/// <summary>
/// A user's token, <c>orchuser-SECRET-PIN@HOST:PORT+HOST:PORT</c>. It holds all that a client needs to find and verify a manager.
/// </summary>
/// <param name="Pin">The digest of the key that every manager presents at the users' port.</param>
/// <param name="Addresses">Each <c>HOST:PORT</c>.</param>
public sealed record UserToken(string Text, string Pin, IReadOnlyList<string> Addresses)
{
    /// <summary>Lets people and scanners recognise a token.</summary>
    public const string Prefix = "orchuser-";

    public const int SecretBytes = 24;

    /// <summary>With more, a token would no longer fit into a registry's login.</summary>
    public const int MaxAddresses = 5;

    private const int PinBytes = 16;

    /// <summary>The port for users follows the cluster port, so it needs no setting and is known for every manager.</summary>
    public static int PortFor(int clusterPort) => clusterPort == ushort.MaxValue ? clusterPort - 1 : clusterPort + 1;

    /// <param name="publicKey">The key's SubjectPublicKeyInfo, DER.</param>
    public static string PinOf(ReadOnlySpan<byte> publicKey) => Convert.ToHexStringLower(SHA256.HashData(publicKey).AsSpan(0, PinBytes));

    public static string Write(ReadOnlySpan<byte> secret, string pin, IEnumerable<string> addresses) =>
        $"{Prefix}{Convert.ToHexStringLower(secret)}-{pin}@{string.Join('+', addresses.Take(MaxAddresses))}";

    /// <summary>Null if the text is not a token. A token has only characters that may stand in a header.</summary>
    public static UserToken? Parse(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal) && text.All(c => c is > ' ' and < '\x7f')
        && text[Prefix.Length..].Split('@') is [var keys, { Length: > 0 } addresses]
        && keys.Split('-') is [{ Length: SecretBytes * 2 }, { Length: PinBytes * 2 } pin]
            ? new(text, pin, addresses.Split('+'))
            : null;

    /// <summary>Without the secret.</summary>
    public override string ToString() => "a user's token";
}
