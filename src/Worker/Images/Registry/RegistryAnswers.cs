using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Reads registries' responses, with size limits because a registry may be hostile.</summary>
internal static class RegistryAnswers
{
    /// <summary>The size of the largest manifest, config or list that is accepted.</summary>
    internal const int LongestDocument = 16 << 20;

    private const int LongestComplaint = 300;

    /// <exception cref="ImageException">The response is too large, breaks off or stalls.</exception>
    internal static async Task<byte[]> BytesAsync(
        this RegistrySession session, HttpResponseMessage response, string what, CancellationToken stop)
    {
        await using var body = await response.Content.ReadAsStreamAsync(stop);
        var document = new ArrayBufferWriter<byte>();
        while (await session.ReadAsync(body, document.GetMemory(64 * 1024), what, stop) is > 0 and var read)
        {
            document.Advance(read);
            if (document.WrittenCount > LongestDocument)
                throw ImageException.Bad($"{what} is too large: more than {LongestDocument} bytes");
        }
        return document.WrittenSpan.ToArray();
    }

    internal static T Parse<T>(byte[] bytes, string what, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, type) ?? throw ImageException.Bad($"{what} is empty");
        }
        catch (JsonException e)
        {
            throw ImageException.Bad($"{what} is not valid JSON for its kind: {e.Message}", e);
        }
    }

    /// <summary>Returns the error in an response, for use in a message: the registry's own text or, without one, the status.</summary>
    internal static async Task<string> ComplaintAsync(this RegistrySession session, HttpResponseMessage response, CancellationToken stop)
    {
        var status = $"{(int)response.StatusCode} {response.ReasonPhrase}".TrimEnd();
        var said = Said(await session.BytesAsync(response, $"the answer {status}", stop), response.Content.Headers.ContentType?.MediaType);
        return said.Length == 0 ? status : $"{Plain(said)} ({status})";
    }

    private static string Said(byte[] body, string? type)
    {
        try
        {
            var answer = JsonSerializer.Deserialize(body, RegistryJson.Default.RegistryErrors);
            var texts = (answer?.Errors ?? []).Select(e => e?.Message ?? e?.Code).Append(answer?.Description);
            return string.Join("; ", texts.Where(text => !string.IsNullOrEmpty(text)));
        }
        catch (JsonException)
        {
            return type == "text/plain" ? Encoding.UTF8.GetString(body).Trim() : ""; // not a proxy's error page
        }
    }

    /// <summary>Shortens a registry's text and replaces control characters, which could change the user's terminal.</summary>
    private static string Plain(string text)
    {
        var plain = new StringBuilder(Math.Min(text.Length, LongestComplaint));
        foreach (var c in text.Take(LongestComplaint))
            plain.Append(char.IsControl(c) ? ' ' : c);
        return plain.ToString();
    }
}
