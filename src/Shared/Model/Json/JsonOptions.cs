namespace Orchestrator.Shared.Model.Json;

/// <summary>The rules of one JSON format. Readers always ignore unknown members, and take the last of two with one name.</summary>
[Flags]
public enum JsonOptions
{
    None = 0,

    /// <summary>Names begin in lower case, unless an attribute states them.</summary>
    CamelCase = 1 << 0,

    /// <summary>Names are read in any case, as Go reads them.</summary>
    IgnoreCase = 1 << 1,

    /// <summary>A member that is null is not written.</summary>
    OmitNull = 1 << 2,

    /// <summary>An empty collection is not written, unless it is required, a constructor's parameter, or <see cref="IWritesEmpty"/>.</summary>
    OmitEmpty = 1 << 3,

    Indent = 1 << 4,

    /// <summary>Quotation marks, HTML's signs and letters beyond ASCII are written as such.</summary>
    MinimalEscaping = 1 << 5,

    /// <summary>All enumerations are written by their names. A value without a name stays a number.</summary>
    EnumNames = 1 << 6,

    /// <summary>A number is also read from a string.</summary>
    QuotedNumbers = 1 << 7,

    /// <summary>Null is refused for a member whose type is not nullable.</summary>
    RefuseNull = 1 << 8,

    /// <summary>Null is read as zero or false. Go clients and hand-written ones send it for a value that is not set.</summary>
    NullAsZero = 1 << 9,

    /// <summary>UTC times end in <c>Z</c>, as in Go: scripts compare them with <c>0001-01-01T00:00:00Z</c>, which means "not yet".</summary>
    UtcAsZ = 1 << 10,
}
