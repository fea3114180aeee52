using System.Collections;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>The facts that the generator finds about a property.</summary>
[Flags]
public enum MemberFacts
{
    None = 0,

    /// <summary>An attribute states the name.</summary>
    ExactName = 1 << 0,

    Required = 1 << 1,

    /// <summary>It is computed, so a reader skips it.</summary>
    ReadOnly = 1 << 2,

    /// <summary>A parameter of the constructor sets it.</summary>
    Parameter = 1 << 3,

    /// <summary>Its type is declared with a question mark.</summary>
    Nullable = 1 << 4,

    Collection = 1 << 5,
    OmitNull = 1 << 6,
    OmitZero = 1 << 7,
    NullAsAbsent = 1 << 8,
}

/// <summary>The values that are not written. Each kind but <see cref="Nothing"/> includes null.</summary>
public enum Omitted
{
    Nothing,
    Null,
    Zero,
    Empty,
}

/// <summary>One member of an object's JSON.</summary>
public sealed unsafe class JsonMember
{
    private readonly delegate*<JsonContext, JsonContract> createContract;
    private readonly MemberFacts facts;
    private delegate*<object, int, object?> get;
    private Func<object, object?, object?>? replace;
    private JsonContext? context;
    private JsonContract? contract;

    /// <summary>For generated code.</summary>
    public JsonMember(string name, delegate*<JsonContext, JsonContract> createContract, MemberFacts facts)
    {
        (Name, this.facts) = (name, facts);
        this.createContract = createContract;
    }

    public string Name { get; private set; }

    public JsonContract Contract => contract ??= createContract(context!);

    public Type Type => Contract.Type;

    /// <summary>The value that a reader takes if the member is absent: the default of a constructor's parameter.</summary>
    public object? Default { get; init; }

    public Omitted Omitted { get; set; }

    /// <summary>The position among the values that make the object.</summary>
    internal int Index { get; private set; }

    internal byte[] Utf8Name { get; private set; } = [];

    internal JsonEncodedText EncodedName { get; private set; }

    /// <summary>A member that no property has, and that is only written.</summary>
    public static JsonMember Constant(string name, string json) => new(name, null, MemberFacts.ReadOnly)
    {
        contract = RawJsonContract.Instance, replace = (_, _) => json, Utf8Name = Encoding.UTF8.GetBytes(name),
        EncodedName = JsonEncodedText.Encode(name),
    };

    public bool Is(MemberFacts fact) => (facts & fact) != MemberFacts.None;

    public object? GetValue(object owner)
    {
        var value = get is null ? null : get(owner, Index);
        return replace is null ? value : replace(owner, value);
    }

    /// <summary>Writes another value, which <paramref name="next"/> makes from the owner and the value so far.</summary>
    public void Replace(Func<object, object?, object?> next) =>
        replace = replace is { } former ? (owner, value) => next(owner, former(owner, value)) : next;

    internal void Bind(JsonContext format, int index, delegate*<object, int, object?> getter)
    {
        (context, Index) = (format, index);
        get = getter;
        if (format.Has(JsonOptions.CamelCase) && !Is(MemberFacts.ExactName))
            Name = JsonNamingPolicy.CamelCase.ConvertName(Name);
        Utf8Name = Encoding.UTF8.GetBytes(Name);
        EncodedName = JsonEncodedText.Encode(Utf8Name, format.WriterOptions.Encoder);
        Omitted = format.Has(JsonOptions.OmitEmpty) && Is(MemberFacts.Collection) && !Is(MemberFacts.Required | MemberFacts.Parameter)
            ? Omitted.Empty
            : Is(MemberFacts.OmitZero) ? Omitted.Zero
            : Is(MemberFacts.OmitNull) || format.Has(JsonOptions.OmitNull) ? Omitted.Null
            : Omitted.Nothing;
    }

    internal bool IsWritten(object owner, object? value) => value is null ? Omitted == Omitted.Nothing : Omitted switch
    {
        Omitted.Zero => !value.Equals(Contract.Zero),
        Omitted.Empty => HasItems((IEnumerable)value) || (owner is IWritesEmpty writer && writer.WritesEmpty(value)),
        _ => true,
    };

    private static bool HasItems(IEnumerable items)
    {
        if (items is ICollection counted)
            return counted.Count > 0;
        var enumerator = items.GetEnumerator();
        using var disposable = enumerator as IDisposable;
        return enumerator.MoveNext();
    }
}

/// <summary>Writes text that is JSON already.</summary>
public sealed class RawJsonContract() : JsonContract(typeof(string))
{
    internal static readonly RawJsonContract Instance = new();

    protected override object ReadValue(ref Utf8JsonReader reader) => throw new NotSupportedException("a constant is only written");

    protected override void WriteValue(Utf8JsonWriter writer, object value) => writer.WriteRawValue((string)value);
}
