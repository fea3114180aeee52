using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Writes HTTP responses in the format of distribution-spec.</summary>
internal static class RegistryResponseWriter
{
    internal const string DigestHeader = "Docker-Content-Digest";
    internal const string VersionHeader = "Docker-Distribution-Api-Version";
    internal const string FilterHeader = "OCI-Filters-Applied";
    internal const string Version = "registry/2.0";

    internal static async Task JsonAsync<T>(this HttpContext http, T value, JsonType<T> type, string contentType = "application/json")
    {
        var body = type.Write(value);
        http.Response.ContentType = contentType;
        http.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    internal static Task FaultAsync(this HttpContext http, RegistryFault fault)
    {
        http.Response.StatusCode = fault.Status;
        var readable = RegistryServerJson.FaultReplyWith(JsonOptions.MinimalEscaping);
        return http.JsonAsync(new FaultReply { Errors = [new(fault.Code, fault.Message)] }, readable);
    }

    /// <summary>Responds without a body, with the location of the created object.</summary>
    internal static Task WriteLocationAsync(this HttpContext http, int status, string location, string? digest = null)
    {
        http.Response.StatusCode = status;
        http.Response.Headers.Location = location;
        http.Response.ContentLength = 0;
        if (digest is not null)
            http.Response.Headers[DigestHeader] = digest;
        return Task.CompletedTask;
    }
}
