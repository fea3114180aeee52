using System.Buffers;
using System.Net;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Reads registries' responses, with size limits because a registry may be hostile.</summary>
internal static class RegistryResponseReader
{
    /// <summary>The size of the largest manifest, config or list that is accepted.</summary>
    internal const int MaxDocumentBytes = 16 << 20;

    private const int MaxErrorLength = 300;

    /// <exception cref="ImageException">The response is too large, breaks off or stalls.</exception>
    internal static async Task<byte[]> BytesAsync(
        this RegistrySession session, HttpResponseMessage response, string what, CancellationToken stop)
    {
        await using var body = await response.Content.ReadAsStreamAsync(stop);
        var document = new ArrayBufferWriter<byte>();
        while (await session.ReadAsync(body, document.GetMemory(64 * 1024), what, stop) is > 0 and var read)
        {
            document.Advance(read);
            if (document.WrittenCount > MaxDocumentBytes)
                throw ImageException.Bad($"{what} is too large: more than {MaxDocumentBytes} bytes");
        }
        return document.WrittenSpan.ToArray();
    }

    internal static T Parse<T>(byte[] bytes, string what, JsonType<T> type)
    {
        try
        {
            return type.Read(bytes) ?? throw ImageException.Bad($"{what} is empty");
        }
        catch (JsonException e)
        {
            throw ImageException.Bad($"{what} is not valid JSON for its kind: {e.Message}", e);
        }
    }

    /// <summary>Returns the error in a response, for use in a message: the registry's own text or, without one, the status.</summary>
    internal static async Task<string> ErrorTextAsync(this RegistrySession session, HttpResponseMessage response, CancellationToken stop)
    {
        var status = $"{(int)response.StatusCode} {response.ReasonPhrase}".TrimEnd();
        var body = await session.BytesAsync(response, $"the answer {status}", stop);
        var errorText = ParseErrorText(body, response.Content.Headers.ContentType?.MediaType, (int)response.StatusCode);
        if (errorText.Length == 0 && response.StatusCode == HttpStatusCode.Unauthorized)
            errorText = "unauthorized: authentication required";
        return errorText.Length == 0 ? status : $"{Sanitize(errorText)} ({status})";
    }

    internal static string ParseErrorText(byte[] body, string? type, int status)
    {
        try
        {
            var errors = RegistryJson.RegistryErrors.Read(body);
            var texts = (errors?.Errors ?? []).Select(e => WithCode(e?.Code, e?.Message)).Append(errors?.Description);
            return string.Join("; ", texts.Where(text => !string.IsNullOrEmpty(text)));
        }
        catch (JsonException)
        {
            var text = Encoding.UTF8.GetString(body).Trim();
            return type switch
            {
                "text/plain" => text,
                "application/json" when text.Length > 0 => $"error parsing HTTP {status} response body: {text}",
                _ => "", // a proxy's error page
            };
        }
    }

    /// <summary>Scripts tell a missing login, a missing right and a rate limit by these codes, as Docker prints them.</summary>
    private static string? WithCode(string? code, string? message) =>
        code is "UNAUTHORIZED" or "DENIED" or "TOOMANYREQUESTS" && message is not null
            ? $"{code.ToLowerInvariant()}: {message}"
            : message ?? code;

    /// <summary>Shortens a registry's text and replaces control characters, which could change the user's terminal.</summary>
    private static string Sanitize(string text)
    {
        var plain = new StringBuilder(Math.Min(text.Length, MaxErrorLength));
        foreach (var c in text.Take(MaxErrorLength))
            plain.Append(char.IsControl(c) ? ' ' : c);
        return plain.ToString();
    }
}
