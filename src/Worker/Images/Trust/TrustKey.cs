using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Images.Trust;

/// <summary>A public key whose signatures the operator trusts, as <c>cosign generate-key-pair</c> makes it.</summary>
/// <param name="Id">The SHA-256 of the key.</param>
internal sealed record TrustKey(string Id, ImmutableArray<byte> Key)
{
    /// <summary>
    /// Finds the keys for a repository, in <c>ROOT/REGISTRY/PATH/*.pub</c>. Those of the deepest folder count, so that a team can have keys
    /// of its own.
    /// </summary>
    /// <returns>Empty: the repository's images need no signature.</returns>
    /// <exception cref="ImageException">A file is not a public key. Nothing is trusted then, because it is not known what the operator
    /// wants.</exception>
    internal static ImmutableArray<TrustKey> For(ImageReference repository, string root)
    {
        var parts = repository.Repository.Split('/');
        for (var depth = parts.Length; depth >= 0; depth--)
        {
            if (In(Path.Combine([root, .. parts[..depth]])) is { IsEmpty: false } keys)
                return keys;
        }

        return [];
    }

    /// <summary>The keys for images of every repository, and for those without a name.</summary>
    /// <inheritdoc cref="For"/>
    internal static ImmutableArray<TrustKey> ForAll(string root) => In(root);

    internal bool Signed(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) => Import(Key.AsSpan()) switch
    {
        ECDsa curve => Dispose(curve, curve.VerifyData(data, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence)),
        RSA rsa => Dispose(rsa, rsa.VerifyData(data, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)),
        _ => false,
    };

    private static ImmutableArray<TrustKey> In(string folder) =>
        Directory.Exists(folder) ? [.. Directory.GetFiles(folder, "*.pub").Order(StringComparer.Ordinal).Select(Read)] : [];

    private static TrustKey Read(string path)
    {
        try
        {
            var text = InputFile.ReadText(path);
            if (!PemEncoding.TryFind(text, out var found) || text[found.Label] != "PUBLIC KEY")
                throw new CryptographicException("it has to begin with '-----BEGIN PUBLIC KEY-----'");
            var key = Convert.FromBase64String(text[found.Base64Data]);
            (Import(key) ?? throw new CryptographicException("it is neither an ECDSA nor an RSA key")).Dispose();
            return new(Convert.ToHexStringLower(SHA256.HashData(key)), [.. key]);
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw ImageException.Invalid($"{path} is not usable as a public key, so no image below it can be used: {e.Message}");
        }
    }

    private static AsymmetricAlgorithm? Import(ReadOnlySpan<byte> key)
    {
        foreach (var algorithm in (AsymmetricAlgorithm[])[ECDsa.Create(), RSA.Create()])
        {
            try
            {
                algorithm.ImportSubjectPublicKeyInfo(key, out _);
                return algorithm;
            }
            catch (CryptographicException)
            {
                algorithm.Dispose(); // it is a key of another kind
            }
        }

        return null;
    }

    private static bool Dispose(AsymmetricAlgorithm used, bool result)
    {
        used.Dispose();
        return result;
    }
}
