using System.Buffers.Text;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>Reads the secrets that the settings of the ACME authority name. No message repeats their content.</summary>
internal static class AcmeLogins
{
    /// <summary>Some authorities print the key in plain base64.</summary>
    /// <exception cref="InvalidDataException">The secret is no key.</exception>
    internal static byte[] ReadBindingKey(byte[]? secret) =>
        StoredText.Decode(secret ?? []).Trim().TrimEnd('=').Replace('+', '-').Replace('/', '_') is { Length: > 0 } text
            && Base64Url.IsValid(text)
            ? Base64Url.DecodeFromChars(text)
            : throw new InvalidDataException("the secret of the external account binding must hold the authority's HMAC key, in base64url");
}
