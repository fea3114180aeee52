using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>A registry's error response (distribution-spec, error codes).</summary>
internal sealed record RegistryErrors
{
    [JsonPropertyName("errors")] public ImmutableArray<RegistryError>? Errors { get; init; }

    /// <summary>A token service's error description (RFC 6749, section 5.2).</summary>
    [JsonPropertyName("error_description")] public string? Description { get; init; }
}

/// <summary>One error in a registry's error response.</summary>
internal sealed record RegistryError
{
    [JsonPropertyName("code")] public string? Code { get; init; }
    [JsonPropertyName("message")] public string? Message { get; init; }
}

/// <summary>A token service's response. Older services use <c>token</c>, OAuth uses <c>access_token</c>.</summary>
internal sealed record TokenReply
{
    [JsonPropertyName("token")] public string? Token { get; init; }
    [JsonPropertyName("access_token")] public string? AccessToken { get; init; }
}

/// <summary>A page of a repository's tags.</summary>
internal sealed record TagList
{
    [JsonPropertyName("tags")] public ImmutableArray<string>? Tags { get; init; }
}

/// <summary>Reads registries' responses. Go's clients read member names in any case, and some servers rely on that.</summary>
[JsonTypes(typeof(RegistryErrors), typeof(TokenReply), typeof(TagList), Options = JsonOptions.IgnoreCase)]
internal static partial class RegistryJson;
