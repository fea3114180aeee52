using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Shared.Http;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Parses the platform parameter of an image request.</summary>
internal static class PlatformQuery
{
    /// <param name="name">The parameter: an OCI platform as JSON, or text such as <c>linux/amd64</c>.</param>
    /// <returns>Null: the call names no platform.</returns>
    /// <exception cref="ApiException">The text is not a valid platform, or there are several.</exception>
    internal static OciPlatform? One(ApiRequest request, string name) => All(request, name) switch
    {
        [] => null,
        [var only] => only,
        _ => throw new ApiException(400, "multiple platform parameters not supported"),
    };

    /// <inheritdoc cref="One"/>
    internal static ImmutableArray<OciPlatform> All(ApiRequest request, string name)
    {
        try
        {
            return [.. request.Queries(name).Where(t => t.Length > 0).Select(t => Platforms.Parse(t[0] is '{' or '"' ? Read(t) : t))];
        }
        catch (Exception e) when (e is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new ApiException(400, $"query parameter '{name}' is not a platform: {e.Message}", inner: e);
        }
    }

    private static string Read(string json)
    {
        using var document = JsonDocument.Parse(json);
        var root = document.RootElement;
        if (root.ValueKind == JsonValueKind.String)
            return root.GetString() ?? "";
        var variant = root.TryGetProperty("variant", out var given) && given.GetString() is { Length: > 0 } text ? $"/{text}" : "";
        return $"{root.GetProperty("os").GetString()}/{root.GetProperty("architecture").GetString()}{variant}";
    }
}
