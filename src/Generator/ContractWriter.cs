using System.Text;
using Microsoft.CodeAnalysis;

namespace Orchestrator.Generator;

/// <summary>
/// Writes one factory of a contract for each type, into one class of the assembly. A factory that the shared assembly or the type's own has
/// already is used again.
/// </summary>
internal sealed class ContractWriter(Compilation compilation, Action<ISymbol, string> refuse)
{
    private const string Namespace = "GeneratedJson";

    private readonly INamedTypeSymbol scalars = compilation.GetTypeByMetadataName($"{Symbols.JsonNamespace}.Contracts.JsonScalars")!;
    private readonly Dictionary<string, string> factories = new(StringComparer.Ordinal);
    private readonly StringBuilder code = new();

    /// <summary>The types that have a factory so far.</summary>
    internal List<(ITypeSymbol Type, string Factory)> Known { get; } = [];

    internal string Code => $$"""
        namespace {{Namespace}} {
        [System.CodeDom.Compiler.GeneratedCode("Orchestrator.Generator", null)]
        public static unsafe class {{ClassOf(compilation.Assembly)}} {
        {{code}}
        } }
        """;

    /// <summary>Returns the name of a method that makes the type's contract from a context.</summary>
    /// <param name="user">The place to blame for a type without a JSON form.</param>
    internal string Factory(ITypeSymbol type, ISymbol user)
    {
        var name = type.UniqueName();
        if (factories.TryGetValue(name, out var known))
            return known;
        var existing = Existing(type, name);
        var factory = factories[name] = existing ?? Own(name);
        Known.Add((type, factory));
        if (existing is null)
            Add(name, $"c.Share({Construct(type, name, user)})");
        return factory;
    }

    /// <summary>The same for a property, which can have a contract of its own.</summary>
    internal string Factory(IPropertySymbol property)
    {
        if (property.Attribute("JsonAsAttribute").Argument() is not ITypeSymbol custom)
            return Factory(property.Type, property);
        var name = custom.UniqueName() + property.Type.UniqueName();
        if (factories.TryAdd(name, Own(name)))
            Add(name, property.Type.Underlying() is null ? $"new {custom.Code()}()" : Nullable(property.Type, $"new {custom.Code()}()"));
        return factories[name];
    }

    private static string ClassOf(IAssemblySymbol assembly) => Symbols.Identifier(assembly.Name) + "_Contracts";

    private static string Nullable(ITypeSymbol type, string inner) => $"new NullableContract(typeof({type.Code()}), {inner})";

    private static string Enum(ITypeSymbol type)
    {
        var names = type.GetMembers().OfType<IFieldSymbol>().Where(field => field.HasConstantValue).Select(field =>
            field.Attribute("JsonStringEnumMemberNameAttribute").Argument() is string stated
                ? $"new({type.Code()}.@{field.Name}, {Symbols.Literal(stated)}, true)"
                : $"new({type.Code()}.@{field.Name}, {Symbols.Literal(field.Name)}, false)");
        var isStrict = type.Attribute("JsonNamesAttribute") is null ? "false" : "true";
        return $"new EnumContract(c, default({type.Code()}), {isStrict}, [{string.Join(", ", names)}])";
    }

    private string Own(string name) => $"global::{Namespace}.{ClassOf(compilation.Assembly)}.{name}";

    private void Add(string name, string body) => code.AppendLine($"public static JsonContract {name}(JsonContext c) => {body};");

    private string? Existing(ITypeSymbol type, string name) =>
        !IsOurs(type) && scalars.MemberNames.Contains($"For{type.ShortName()}")
            ? $"JsonScalars.For{type.ShortName()}"
            : new[] { scalars.ContainingAssembly, type.ContainingAssembly }
                .Select(assembly => assembly?.GetTypeByMetadataName($"{Namespace}.{ClassOf(assembly)}"))
                .Where(owner => owner?.GetMembers(name).IsEmpty == false).Select(owner => $"{owner!.Code()}.{name}").FirstOrDefault();

    private static bool IsOurs(ITypeSymbol type) => type is INamedTypeSymbol && type.Code().StartsWith("global::Orchestrator.");

    private string Construct(ITypeSymbol type, string name, ISymbol user)
    {
        if (type.Underlying() is { } inner)
            return Nullable(type, $"{Factory(inner, user)}(c)");
        if (type.Attribute("JsonAsAttribute").Argument() is ITypeSymbol custom)
            return $"new {custom.Code()}()";
        if (type.TypeKind == TypeKind.Enum)
            return Enum(type);
        if (!IsOurs(type) || type.IsCollection())
            return Collection(type, user);
        if (type.IsAbstract)
            return Polymorphic(type, user);
        var members = new ObjectWriter((INamedTypeSymbol)type, this, refuse).Write(name);
        code.Append(members);
        return $"new ObjectContract(c, typeof({type.Code()}), &{name}Describe, &{name}Get, &{name}Create)";
    }

    private string Collection(ITypeSymbol type, ISymbol user)
    {
        return type switch
        {
            IArrayTypeSymbol array => List(array.ElementType, "Array"),
            INamedTypeSymbol { Name: "IReadOnlyList" or "IReadOnlyCollection" or "List", TypeArguments: [var item] } => List(item, "List"),
            INamedTypeSymbol
            {
                Name: "ImmutableArray" or "ImmutableList" or "ImmutableHashSet" or "ImmutableSortedSet" or "HashSet",
                TypeArguments: [var item],
            } => List(item, type.Name),
            INamedTypeSymbol { Name: "IReadOnlyDictionary" or "Dictionary", TypeArguments: [var key, var item] } => Map(key, item, "null"),
            INamedTypeSymbol { Name: "ImmutableDictionary" or "ImmutableSortedDictionary", TypeArguments: [var key, var item] } =>
                Map(key, item, $"&MapContract.To{type.Name}<{key.Code()}, {item.Code()}>"),
            _ => Refuse(user, $"{type} has no JSON form: use another type, or add it to JsonScalars"),
        };

        string List(ITypeSymbol item, string kind) =>
            $"new ListContract(typeof({type.Code()}), {Factory(item, user)}(c), &ListContract.To{kind}<{item.Code()}>)";

        string Map(ITypeSymbol key, ITypeSymbol item, string convert) =>
            key.TypeKind == TypeKind.Enum ? Refuse(user, $"the enumeration {key} cannot be the key of a JSON object")
            : $"new MapContract<{key.Code()}, {item.Code()}>(typeof({type.Code()}), {Factory(key, user)}(c), {Factory(item, user)}(c), {convert})";
    }

    private string Polymorphic(ITypeSymbol type, ISymbol user)
    {
        var derived = type.Attributes("JsonDerivedTypeAttribute")
            .Select(kind => $"new({Symbols.Literal((string)kind.Argument(1)!)}, {Factory((ITypeSymbol)kind.Argument()!, type)}(c))").ToList();
        var discriminator = type.Attribute("JsonPolymorphicAttribute").Named("TypeDiscriminatorPropertyName") as string ?? "$type";
        return derived.Count == 0
            ? Refuse(user, $"{type} is abstract and lists no JsonDerivedType")
            : $"new PolymorphicContract(typeof({type.Code()}), {Symbols.Literal(discriminator)}, [{string.Join(", ", derived)}])";
    }

    private string Refuse(ISymbol user, string reason)
    {
        refuse(user, reason);
        return "null";
    }
}
