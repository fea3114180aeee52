using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>The secrets of the tokens for the cluster's registry.</summary>
public static class RegistryTokens
{
    /// <summary>Makes a secret of random bytes. The prefix lets people and scanners recognise it.</summary>
    public static string Write(ReadOnlySpan<byte> random) => "orchreg-" + Convert.ToHexStringLower(random);

    /// <summary>The hash of a secret, which the cluster stores. The secret is random, so a plain hash does not help to guess it.</summary>
    public static string Hash(string secret) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));
}
