using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>A call that the registry refuses, with one of the codes of distribution-spec ("Error Codes").</summary>
internal sealed class RegistryFault(int status, string code, string message, Exception? inner = null) : Exception(message, inner)
{
    internal int Status { get; } = status;

    internal string Code { get; } = code;

    internal static RegistryFault Invalid(string code, string message) => new(StatusCodes.Status400BadRequest, code, message);

    internal static RegistryFault NotFound(string code, string message) => new(StatusCodes.Status404NotFound, code, message);

    internal static RegistryFault Denied(string message) => new(StatusCodes.Status403Forbidden, "DENIED", message);

    /// <summary>The node has no disk space, or cannot reach what it needs. The same call may succeed later.</summary>
    internal static RegistryFault Unavailable(string message, Exception? inner = null) =>
        new(StatusCodes.Status503ServiceUnavailable, "UNAVAILABLE", message, inner);
}

/// <summary>The JSON body of the registry's error responses, as the OCI distribution specification defines it.</summary>
internal sealed record FaultReply
{
    [JsonPropertyName("errors")] public IReadOnlyList<FaultLine> Errors { get; init => field = value ?? []; } = [];
}

/// <summary>One error of a <c>FaultReply</c>: a code such as <c>MANIFEST_UNKNOWN</c>, and a message.</summary>
internal sealed record FaultLine([property: JsonPropertyName("code")] string Code, [property: JsonPropertyName("message")] string Message);

/// <summary>Response of the registry's <c>GET /v2/{name}/tags/list</c>.</summary>
internal sealed record TagsReply([property: JsonPropertyName("name")] string Name)
{
    [JsonPropertyName("tags")] public IReadOnlyList<string> Tags { get; init => field = value ?? []; } = [];
}

/// <summary>Response of the registry's <c>GET /v2/_catalog</c>: the repositories that the caller may see.</summary>
internal sealed record CatalogReply
{
    [JsonPropertyName("repositories")] public IReadOnlyList<string> Repositories { get; init => field = value ?? []; } = [];
}

/// <summary>The JSON of the registry's responses, and of the manifests that clients push.</summary>
[JsonTypes(
    typeof(FaultReply), typeof(TagsReply), typeof(CatalogReply), typeof(PushedManifest), typeof(ReferrersReply),
    Options = JsonOptions.OmitNull)]
internal static partial class RegistryServerJson;
