using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Http;

/// <summary>An error response of the Engine API: a status and a JSON body with the message.</summary>
public static class ErrorResponse
{
    /// <summary>Writes the response, which must not have started.</summary>
    public static async Task WriteAsync(HttpContext http, int status, string message, IReadOnlyList<Problem>? problems = null)
    {
        var body = problems is { Count: > 0 }
            ? ModelJson.Write(new ProblemsReply { Message = message, Problems = problems })
            : ModelJson.Write(new ErrorReply { Message = message });
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(body, CancellationToken.None);
    }

    /// <summary>Encodes the response with its head, for a raw connection that is closed after it.</summary>
    public static byte[] Encode(int status, string message)
    {
        var body = ModelJson.Write(new ErrorReply { Message = message });
        var head = string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 {status} {ReasonPhrases.GetReasonPhrase(status)}\r\nContent-Type: application/json\r\n"
            + $"Content-Length: {body.Length}\r\nConnection: close\r\n\r\n");
        return [.. Encoding.ASCII.GetBytes(head), .. body];
    }
}
