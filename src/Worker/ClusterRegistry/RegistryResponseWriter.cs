using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Worker.ClusterRegistry;

/// <summary>Writes HTTP responses in the format of distribution-spec.</summary>
internal static class RegistryResponseWriter
{
    internal const string DigestHeader = "Docker-Content-Digest";
    internal const string VersionHeader = "Docker-Distribution-Api-Version";
    internal const string FilterHeader = "OCI-Filters-Applied";
    internal const string Version = "registry/2.0";

    internal static async Task JsonAsync<T>(this HttpContext http, T value, JsonTypeInfo<T> type, string contentType = "application/json")
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(value, type);
        http.Response.ContentType = contentType;
        http.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    internal static Task FaultAsync(this HttpContext http, RegistryFault fault)
    {
        http.Response.StatusCode = fault.Status;
        return http.JsonAsync(new FaultReply { Errors = [new(fault.Code, fault.Message)] }, RegistryServerJson.Plain.FaultReply);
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
