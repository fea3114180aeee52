using System.CodeDom.Compiler;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>A long list of parameters, or one with two switches, is a type. Records are such types, so theirs do not count.</summary>
public sealed class ParameterTests
{
    private const int MaxParameters = 5;

    private const BindingFlags Own = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static;

    private static readonly Type[] Generated =
        [typeof(CompilerGeneratedAttribute), typeof(GeneratedCodeAttribute), typeof(LoggerMessageAttribute),
            typeof(LibraryImportAttribute)];

    [Fact]
    public void No_method_takes_more_than_five_parameters_beside_a_token() =>
        Assert.Empty(
            Written().Where(m => m.GetParameters().Count(p => p.ParameterType != typeof(CancellationToken)) > MaxParameters).Select(Name));

    [Fact]
    public void No_method_takes_two_switches() =>
        Assert.Empty(Written().Where(m => m.GetParameters().Count(p => p.ParameterType == typeof(bool)) > 1).Select(Name));

    /// <summary>Methods and constructors, but not those whose parameters somebody else has chosen.</summary>
    private static IEnumerable<MethodBase> Written() =>
        from type in OwnTypes.All
        where !IsGenerated(type) && !type.IsSubclassOf(typeof(Delegate))
        from method in type.GetConstructors(Own).Where(_ => !IsRecord(type)).Concat<MethodBase>(type.GetMethods(Own))
        where !IsGenerated(method) && (method is not MethodInfo known || known.GetBaseDefinition() == known)
        select method;

    private static bool IsRecord(Type type) => type.GetMethod("PrintMembers", Own) is not null;

    private static bool IsGenerated(MemberInfo member) =>
        member.Name.Contains('<', StringComparison.Ordinal) || Generated.Any(kind => member.IsDefined(kind, inherit: false))
        || (member.DeclaringType is { } outer && IsGenerated(outer));

    private static string Name(MethodBase method) => $"{method.DeclaringType}.{method.Name}";
}
