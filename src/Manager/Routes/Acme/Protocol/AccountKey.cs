using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>The credentials of an account that the operator has at the authority.</summary>
internal sealed record AccountBinding(string KeyId, byte[] MacKey);

/// <summary>The key of an ACME account, which signs requests as JWS with ES256 (RFC 8555, section 6.2).</summary>
/// <param name="accountUrl">Null: requests carry the public key, as a registration does.</param>
internal sealed class AccountKey(string pem, string? accountUrl)
{
    /// <summary>The response to an HTTP-01 challenge (section 8.1).</summary>
    internal string Authorize(string token)
    {
        using var key = Load();
        return $"{token}.{Digest(Jwk(key).ToJsonString())}";
    }

    /// <summary>The value of the TXT record for a DNS-01 challenge (section 8.4).</summary>
    internal string DnsValue(string token) => Digest(Authorize(token));

    /// <param name="payload">Null: a POST-as-GET (section 6.3).</param>
    internal byte[] Sign(string url, string nonce, JsonObject? payload)
    {
        using var key = Load();
        var header = new JsonObject { ["alg"] = "ES256", ["nonce"] = nonce, ["url"] = url };
        if (accountUrl is null)
            header["jwk"] = Jwk(key);
        else
            header["kid"] = accountUrl;
        var (head, body) = (Encode(header), payload is null ? "" : Encode(payload));
        var signature = key.SignData(
            Encoding.ASCII.GetBytes($"{head}.{body}"), HashAlgorithmName.SHA256, DSASignatureFormat.IeeeP1363FixedFieldConcatenation);
        var jws = new JsonObject { ["protected"] = head, ["payload"] = body, ["signature"] = Base64Url.EncodeToString(signature) };
        return Encoding.UTF8.GetBytes(jws.ToJsonString());
    }

    /// <summary>The public key as a JWS with the binding's MAC (section 7.3.4).</summary>
    internal JsonObject Bind(AccountBinding binding, string url)
    {
        using var key = Load();
        var (head, body) = (Encode(new() { ["alg"] = "HS256", ["kid"] = binding.KeyId, ["url"] = url }), Encode(Jwk(key)));
        var mac = HMACSHA256.HashData(binding.MacKey, Encoding.ASCII.GetBytes($"{head}.{body}"));
        return new() { ["protected"] = head, ["payload"] = body, ["signature"] = Base64Url.EncodeToString(mac) };
    }

    /// <summary>The members are in the order that the key's thumbprint needs (RFC 7638, section 3).</summary>
    private static JsonObject Jwk(ECDsa key)
    {
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        var (x, y) = (Base64Url.EncodeToString(point.X), Base64Url.EncodeToString(point.Y));
        return new() { ["crv"] = "P-256", ["kty"] = "EC", ["x"] = x, ["y"] = y };
    }

    private static string Encode(JsonObject value) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(value.ToJsonString()));

    private static string Digest(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>Each use has an instance of its own, since steps run side by side.</summary>
    private ECDsa Load() => EcKeys.Load(pem);
}
