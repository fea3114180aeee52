using System.Globalization;

namespace Orchestrator.Shared.Http;

/// <summary>A version of the Engine API, such as 1.50.</summary>
public readonly record struct ApiVersion(int Major, int Minor) : IComparable<ApiVersion>
{
    /// <summary>The newest supported version. Paths without a version mean this one.</summary>
    public static readonly ApiVersion Newest = new(1, 50);

    /// <summary>The oldest supported version.</summary>
    public static readonly ApiVersion Oldest = new(1, 24);

    /// <summary>Reads <c>1.50</c> and <c>1</c>; null for anything else.</summary>
    public static ApiVersion? Parse(ReadOnlySpan<char> text)
    {
        var dot = text.IndexOf('.');
        if (!int.TryParse(dot < 0 ? text : text[..dot], NumberStyles.None, CultureInfo.InvariantCulture, out var major))
            return null;
        if (dot < 0)
            return new(major, 0);
        return int.TryParse(text[(dot + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var minor) ? new(major, minor) : null;
    }

    /// <summary>The reason why a client of this version cannot be served; null when it can.</summary>
    public string? Refusal() =>
        CompareTo(Newest) > 0 ? $"client version {this} is too new. Maximum supported API version is {Newest}"
        : CompareTo(Oldest) < 0
            ? $"client version {this} is too old. Minimum supported API version is {Oldest}, please upgrade your client to a newer version"
        : null;

    public int CompareTo(ApiVersion other) => Major != other.Major ? Major.CompareTo(other.Major) : Minor.CompareTo(other.Minor);

    public override string ToString() => $"{Major}.{Minor}";
}
