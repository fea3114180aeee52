using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orchestrator.Worker.Images.Trust;

/// <summary>Reads the two forms of signature that cosign writes. Anything that cannot be read is no signature.</summary>
internal static class SignaturePlan
{
    /// <summary>Other statements about an image, such as its list of packages, are signed by the same key.</summary>
    private const string SignedImage = "https://sigstore.dev/cosign/sign/v1";

    /// <summary>A payload beside which the registry keeps the signature (cosign 1 and 2).</summary>
    /// <returns>The key that signed this digest; null: none did.</returns>
    internal static TrustKey? OfPayload(byte[] payload, string? signature, string digest, ImmutableArray<TrustKey> keys) => Try(() =>
    {
        var names = (string?)JsonNode.Parse(payload)?["critical"]?["image"]?["docker-manifest-digest"];
        return names == digest ? Signer(payload, signature, keys) : null;
    });

    /// <summary>A Sigstore bundle with a signed in-toto statement (cosign 3).</summary>
    /// <returns>The key that signed this digest; null: none did.</returns>
    internal static TrustKey? OfBundle(byte[] bundle, string digest, ImmutableArray<TrustKey> keys) => Try(() =>
    {
        var envelope = JsonNode.Parse(bundle)?["dsseEnvelope"];
        var (type, payload) = ((string?)envelope?["payloadType"] ?? "", Convert.FromBase64String((string?)envelope?["payload"] ?? ""));
        var statement = JsonNode.Parse(payload);
        var names = (statement?["subject"] as JsonArray ?? []).Any(s => $"sha256:{(string?)s?["digest"]?["sha256"]}" == digest);
        if (!names || (string?)statement?["predicateType"] != SignedImage)
            return null;
        // The signature covers more than the payload (DSSE, pre-authentication encoding).
        byte[] signed = [.. Encoding.UTF8.GetBytes($"DSSEv1 {Encoding.UTF8.GetByteCount(type)} {type} {payload.Length} "), .. payload];
        return (envelope?["signatures"] as JsonArray ?? []).Select(s => Signer(signed, (string?)s?["sig"], keys))
            .FirstOrDefault(key => key is not null);
    });

    private static TrustKey? Signer(byte[] data, string? signature, ImmutableArray<TrustKey> keys)
    {
        var bytes = Convert.FromBase64String(signature ?? "");
        return keys.FirstOrDefault(key => key.Signed(data, bytes));
    }

    private static TrustKey? Try(Func<TrustKey?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            return null;
        }
    }
}
