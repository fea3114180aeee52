namespace Orchestrator.Shared.Model.Engine;

/// <summary>The kind of an error of the image store; the API maps it to a status.</summary>
public enum ImageFault
{
    /// <summary>The request is invalid (400).</summary>
    Invalid,

    /// <summary>No such image (404).</summary>
    NotFound,

    /// <summary>A container or another name prevents the request (409).</summary>
    Conflict,

    /// <summary>An archive or blob that is damaged, hostile or of a kind that cannot be read (400).</summary>
    BadContent,

    /// <summary>An archive or blob whose compression cannot be read here (400).</summary>
    Compression,

    /// <summary>A registry requires credentials, or has rejected them (401).</summary>
    Denied,

    /// <summary>A registry does not answer, or the connection broke (500).</summary>
    Unreachable,

    /// <summary>A registry responded with an error that will not go away by itself (500).</summary>
    Refused,

    /// <summary>A registry responded with a temporary error (500).</summary>
    Busy,
}

/// <summary>An error of the image store; the message is a sentence for the operator.</summary>
public sealed class ImageException(ImageFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    public ImageFault Fault { get; } = fault;

    /// <summary>The delay that the registry asks clients to wait; null if it named none.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The registry has responded with 429.</summary>
    public bool IsRateLimit { get; init; }

    /// <summary>The Dockerfile location that the message already names, as in <c>Dockerfile:3</c>; null: none.</summary>
    public string? Location { get; init; }

    /// <summary>The exit code of the build step that has failed; null for other failures.</summary>
    public int? ExitCode { get; init; }

    public static ImageException NotFound(string reference) => new(ImageFault.NotFound, $"No such image: {reference}");
    public static ImageException Invalid(string message, Exception? inner = null) => new(ImageFault.Invalid, message, inner);
    public static ImageException Conflict(string message) => new(ImageFault.Conflict, message);
    public static ImageException Bad(string message, Exception? inner = null) => new(ImageFault.BadContent, message, inner);
}
