using System.Text.Json.Serialization;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// Build errors in the form that BuildKit's clients expect: their details contain the lines of the Dockerfile, which the client then shows.
/// </summary>
internal static class BuildFailures
{
    private const string Trailer = "grpc-status-details-bin";
    private const string SourceType = "github.com/moby/buildkit/errdefs.Source+json";

    internal static RpcException Create(string message, BuildStatus status, Exception cause)
    {
        var failure = new Failure { Code = (int)RpcStatus.Unknown, Message = message };
        if (status.FailedLines is var (file, ranges))
        {
            var source = new FailedSource(new(file.Name, file.Text.ToByteArray(), file.Language))
            {
                Ranges = [.. ranges.Select(r => new SourceRange(new(r.First.Line), new(r.Last.Line)))],
            };
            failure.Details.Add(
                new Any
                {
                    TypeUrl = SourceType,
                    Value = ByteString.CopyFrom(BuildKitJson.FailedSource.Write(source)),
                });
        }
        return Create(failure, cause);
    }

    /// <summary>The same failure for another call.</summary>
    internal static RpcException Create(Failure failure, Exception? cause = null) => new((RpcStatus)failure.Code, failure.Message, cause)
    {
        Trailers = RpcMetadata.Empty.With(Trailer, failure.ToByteArray()),
    };
}

/// <summary>The error detail that gives a BuildKit client the source file and the lines at which a build failed.</summary>
internal sealed record FailedSource([property: JsonPropertyName("info")] FailedFile Info)
{
    [JsonPropertyName("ranges")]
    public IReadOnlyList<SourceRange> Ranges { get; init => field = value ?? []; } = [];
}

/// <summary>The name, content and language of the source file in a <c>FailedSource</c>.</summary>
internal sealed record FailedFile(
    [property: JsonPropertyName("filename")] string Name, [property: JsonPropertyName("data")] byte[] Text,
    [property: JsonPropertyName("language")] string Language);

/// <summary>The first and last line of the failed source text in a <c>FailedSource</c>.</summary>
internal sealed record SourceRange(
    [property: JsonPropertyName("start")] SourcePosition First, [property: JsonPropertyName("end")] SourcePosition Last);

/// <summary>One end of a <c>SourceRange</c>, given as a line number.</summary>
internal sealed record SourcePosition([property: JsonPropertyName("line")] int Line);

[JsonTypes(typeof(FailedSource), typeof(TraceLine), typeof(IReadOnlyList<TypedParameter>))]
internal static partial class BuildKitJson;
